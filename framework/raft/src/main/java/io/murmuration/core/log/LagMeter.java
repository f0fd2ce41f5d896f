package io.murmuration.core.log;

import io.murmuration.core.model.time.Deadline;
import org.jspecify.annotations.Nullable;

/**
 * Compares the speed of one follower with the growth of the log, for as long as the follower is behind. It only
 * measures: see {@link Lag}. A sample lasts at least T. On the hot path. Not thread-safe.
 */
final class LagMeter {
    /** A follower is behind once it has lagged for this many samples in a row. */
    private static final int STEADY_SAMPLES = 4;

    /** A rate counts once it has been measured for this many T. */
    private static final int RATE_TIMEOUTS = 2;

    private final Progress follower;

    private long sampledAt;
    private long sampledCommit;
    private long sampledBytes;
    private long sampledBatches;
    private int currentSamples;

    /** Null while the follower keeps up or is silent. */
    private @Nullable Episode episode;

    LagMeter(Progress follower, long now) {
        this.follower = follower;
        this.sampledAt = now;
    }

    /** An average per second, in which each sample outweighs the one before. */
    private static final class Rate {
        private static final double DECAY = 15.0 / 16;

        double amount;
        double nanos;

        void add(long more, long elapsed) {
            amount = amount * DECAY + more;
            nanos = nanos * DECAY + elapsed;
        }

        double perSecond() {
            return nanos == 0 ? 0 : amount * 1e9 / nanos;
        }
    }

    /** The download and installation of one snapshot. */
    private static final class Attempt {
        final long index;
        final long size;
        final long backlogBytes;
        final long beganAt;
        double fraction;
        long advancedAt;
        long reportedAt;

        Attempt(long index, long size, long backlogBytes, long now) {
            this.index = index;
            this.size = size;
            this.backlogBytes = backlogBytes;
            this.beganAt = now;
            this.advancedAt = now;
            this.reportedAt = now;
        }

        long downloadNanos() {
            return (long) ((advancedAt - beganAt) / fraction);
        }
    }

    /** What has been measured since the follower last kept up. */
    private static final class Episode {
        final Rate written = new Rate();
        final Rate batches = new Rate();
        final Rate accepted = new Rate();
        final Rate storing = new Rate();
        final Rate refusals = new Rate();
        int samples;
        int repeats;

        @Nullable
        Lag lag;

        @Nullable
        Attempt attempt;

        /** Of the earlier attempts, the last one that was timed, and the last one whose download was complete. */
        @Nullable
        Attempt previous;

        @Nullable
        Attempt installed;

        /** Whether entries have been timed since the last download. */
        boolean fedLast;

        // The current sample.
        boolean onlyEntries;
        long acceptedBytes;
        long storingNanos;
        long storingSince = Deadline.NEVER;
        boolean refused;
    }

    /** Ends the sample if it is due. The counts are of all that this leader has appended. */
    void sample(LogState state, long bytes, long batches, long now) {
        long timeout = state.settings().timeoutNanos();
        long elapsed = now - sampledAt;
        if (elapsed < timeout) {
            return;
        }
        boolean downloads = follower.state() == Progress.State.SNAPSHOTTING;
        boolean lags = downloads || follower.match() < sampledCommit;
        currentSamples = lags ? 0 : Math.min(STEADY_SAMPLES, currentSamples + 1);
        Episode current = episode;
        if (now - follower.heardAt() >= Replication.PULL_TIMEOUTS * timeout) {
            episode = null;
        } else if (current == null) {
            episode = lags ? new Episode() : null;
        } else if (currentSamples >= (current.repeats > 0 ? STEADY_SAMPLES : 1)) {
            // Each snapshot can make a follower current for a moment.
            episode = null;
        } else {
            current.samples++;
            current.written.add(bytes - sampledBytes, elapsed);
            current.batches.add(batches - sampledBatches, elapsed);
            sampleEntries(current, lags && !downloads, elapsed, now);
            current.lag = current.samples < STEADY_SAMPLES ? null : summarize(current, state.limits(), timeout);
        }
        sampledAt = now;
        sampledCommit = state.commit();
        sampledBytes = bytes;
        sampledBatches = batches;
    }

    /** Only a sample in which entries were waiting throughout shows how fast the follower is. */
    private void sampleEntries(Episode current, boolean backlogged, long elapsed, long now) {
        if (current.storingSince != Deadline.NEVER) {
            current.storingNanos += now - current.storingSince;
            current.storingSince = now;
        }
        if (backlogged && current.onlyEntries && follower.heardAt() - sampledAt >= 0) {
            current.accepted.add(current.acceptedBytes, elapsed);
            current.storing.add(current.storingNanos, elapsed);
            current.refusals.add(current.refused ? elapsed : 0, elapsed);
            current.fedLast = true;
        }
        current.onlyEntries = backlogged;
        current.acceptedBytes = 0;
        current.storingNanos = 0;
        current.refused = false;
    }

    /** Records an acknowledgement, before {@link Progress} does. {@code asked} is the message that it answers. */
    void matched(long index, Progress.@Nullable Flight asked, LogTail tail, long now) {
        Episode current = episode;
        if (current == null) {
            return;
        } else if (index == tail.lastIndex()) {
            episode = null;
        } else if (index <= follower.match()) {
            current.refused |= asked != null && index < asked.last();
        } else {
            current.onlyEntries &= follower.match() >= tail.base().index();
            current.acceptedBytes += tail.bytesAfter(follower.match())
                    - tail.bytesAfter(index)
                    - follower.pieces().heldOf(follower.match() + 1);
            current.storingNanos += current.storingSince == Deadline.NEVER ? 0 : now - current.storingSince;
            current.storingSince = Deadline.NEVER;
        }
    }

    /** Records that more of a large entry has arrived. */
    void piecesArrived(long bytes) {
        if (episode != null) {
            episode.acceptedBytes += bytes;
        }
    }

    /** Records that unacknowledged entries are known to have crossed the link. */
    void awaitsDisk(long now) {
        if (episode != null && episode.storingSince == Deadline.NEVER) {
            episode.storingSince = now;
        }
    }

    /** Records the fraction of a snapshot that the follower has. It repeats the report while it installs. */
    void pulled(LogState state, long index, double fraction, long now) {
        Episode current = episode == null ? new Episode() : episode;
        episode = current;
        current.onlyEntries = false;
        current.storingSince = Deadline.NEVER;
        Attempt attempt = current.attempt;
        if (attempt == null || index > attempt.index) {
            if (attempt != null) {
                boolean complete = attempt.fraction == 1;
                boolean outdated = attempt.fraction > 0
                        && attempt.index < state.tail().base().index();
                current.previous = isTimed(attempt, state.settings().timeoutNanos()) ? attempt : current.previous;
                current.installed = complete ? attempt : current.installed;
                current.repeats += complete || outdated ? 1 : 0;
            }
            attempt = new Attempt(index, state.prefix().size(), state.tail().bytesAfter(index), now);
            current.attempt = attempt;
        }
        if (index == attempt.index) {
            attempt.reportedAt = now;
            if (fraction > attempt.fraction) {
                attempt.fraction = fraction;
                attempt.advancedAt = now;
                current.fedLast = false;
            }
        }
    }

    /** The measurements, or null unless the follower is steadily behind. */
    @Nullable
    Lag lag() {
        return episode == null ? null : episode.lag;
    }

    private Lag summarize(Episode current, LogLimits limits, long timeout) {
        Attempt timed = isTimed(current.attempt, timeout) ? current.attempt : current.previous;
        return new Lag(
                (long) current.written.perSecond(),
                intake(current, timed, timeout),
                timed == null ? null : transfer(current, timed, timeout),
                current.repeats,
                limits.retention());
    }

    private static boolean isTimed(@Nullable Attempt attempt, long timeout) {
        return attempt != null
                && (attempt.fraction == 1 || attempt.advancedAt - attempt.beganAt >= RATE_TIMEOUTS * timeout);
    }

    /** A download shows the speed of the link, but not whether the follower's disk and folds could match it. */
    private static Lag.@Nullable Intake intake(Episode current, @Nullable Attempt timed, long timeout) {
        Lag.Cause cause = current.refusals.amount > current.refusals.nanos / 4
                ? Lag.Cause.FOLDS
                : current.storing.amount > current.storing.nanos / 2 ? Lag.Cause.DISK : Lag.Cause.LINK;
        Lag.Intake ofEntries = current.accepted.nanos < RATE_TIMEOUTS * timeout
                ? null
                : new Lag.Intake((long) Math.max(0, current.accepted.perSecond()), cause);
        boolean decides = ofEntries != null && (current.fedLast || cause != Lag.Cause.LINK);
        return decides || timed == null || timed.downloadNanos() < RATE_TIMEOUTS * timeout
                ? ofEntries
                : new Lag.Intake((long) (timed.size * 1e9 / timed.downloadNanos()), Lag.Cause.DOWNLOAD);
    }

    private Lag.Transfer transfer(Episode current, Attempt timed, long timeout) {
        // The follower reports every T, so an installation can have lasted that much longer.
        long install = timeout + Math.max(installNanos(timed), installNanos(current.installed));
        return new Lag.Transfer(
                timed.downloadNanos(),
                install,
                current.installed != null || follower.match() >= timed.index,
                timed.backlogBytes,
                current.batches.perSecond());
    }

    private static long installNanos(@Nullable Attempt attempt) {
        return attempt == null || attempt.fraction < 1 ? 0 : attempt.reportedAt - attempt.advancedAt;
    }
}
