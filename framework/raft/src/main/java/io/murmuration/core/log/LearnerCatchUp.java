package io.murmuration.core.log;

import io.murmuration.core.model.Peer;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether learners have caught up (thesis 4.2.1): "The replication of entries to the new server is split into
 * rounds, as shown in Figure 4.5. Each round replicates all the log entries present in the leader's log at the start of
 * the round ... If the last round lasts less than an election timeout, then the leader adds the new server to the
 * cluster". The thesis waits a fixed number of rounds. This class waits while the learner makes progress, so a snapshot
 * transfer may take minutes. Not thread-safe.
 *
 * <p>A round is timed from when its entries are committed. A learner delays the group only by as much as it is slower
 * than the voters, and if all disks are slow, no node stores an entry within an election timeout.
 */
final class LearnerCatchUp {
    /** How long a learner may be silent or make no progress before it is dropped, in T. */
    static final long STALL_TIMEOUTS = 20;
    /** Multiplies the progress timeout of a learner that is installing a snapshot and still replies. */
    static final long INSTALL_FACTOR = 10;
    /** After this many rounds, the log is assumed to grow faster than the learner can follow. */
    static final int ROUNDS_MAX = 1_000;
    /** A learner that cannot keep up is dropped once it has needed another snapshot this often. */
    static final int REPEATS_MAX = 3;
    /** A node that is silent for this many T is not ready to vote. An idle follower is contacted every 2 T. */
    static final long READY_TIMEOUTS = 4;

    private final TreeMap<Peer, Round> rounds = new TreeMap<>();
    private final long timeout;

    private static final class Round {
        final long metAt;
        long target;
        long beganAt;
        int number = 1;
        boolean committed;
        boolean caughtUp;

        Round(long target, long now) {
            this.metAt = now;
            this.beganAt = now;
            this.target = target;
        }

        void begin(long commit, long end, long now) {
            target = end;
            beganAt = now;
            committed = commit >= end;
        }
    }

    /** {@code timeout} is T, in nanoseconds. */
    LearnerCatchUp(long timeout) {
        this.timeout = timeout;
    }

    /** Whether this learner can vote without delaying the group; {@code silence} is {@link Replication#silence}. */
    boolean ready(Progress learner, long silence, long commit, long end, long now) {
        Round round = round(learner, end, now);
        if (!round.committed) {
            round.begin(commit, round.target, now);
        }
        if (round.caughtUp && learner.state() != Progress.State.REPLICATING) {
            // It has fallen behind while the leader waited for another learner.
            round.caughtUp = false;
            round.begin(commit, end, now);
        }
        while (!round.caughtUp && learner.match() >= round.target && round.number <= ROUNDS_MAX) {
            round.caughtUp = now - round.beganAt < timeout;
            round.number++;
            round.begin(commit, end, now);
        }
        return round.caughtUp && learner.answered() && silence < READY_TIMEOUTS * timeout;
    }

    /** Why this learner must be dropped, or null. */
    @Nullable
    String whyDropped(Progress learner, long unheard, long end, long now) {
        Round round = round(learner, end, now);
        long limit = STALL_TIMEOUTS * timeout;
        long silence = Math.min(now - round.metAt, unheard);
        if (silence >= limit) {
            return String.format(
                    Locale.ROOT,
                    "%s has not answered for %.1f s, and holds the log up to index %,d of %,d. Check that it is"
                            + " reachable and has started this group, then retry.",
                    learner.peer(),
                    silence / 1e9,
                    learner.match(),
                    end);
        }
        long stalledNanos = Math.min(now - round.metAt, now - learner.lastProgressAt());
        if (!round.caughtUp && stalledNanos >= limit * (learner.pulls() ? INSTALL_FACTOR : 1)) {
            return String.format(
                    Locale.ROOT,
                    "%s answers, but has been stuck at index %,d of %,d for %.1f s. Check its log output for the"
                            + " reason, then retry.",
                    learner.peer(),
                    learner.match(),
                    end,
                    stalledNanos / 1e9);
        }
        Lag lag = learner.meter().lag();
        if (lag != null && lag.repeats() >= REPEATS_MAX && lag.persists()) {
            // The change would otherwise block all others for as long as the load lasts.
            return lag.advice(learner.peer().node()) + " Then retry.";
        }
        return round.number <= ROUNDS_MAX || round.caughtUp
                ? null
                : String.format(
                        Locale.ROOT,
                        "%s has not caught up in %,d rounds and is still %,d entries behind: the log grows faster"
                                + " than it can follow. Retry under less load, or give it a faster disk.",
                        learner.peer(),
                        ROUNDS_MAX,
                        end - learner.match());
    }

    /** Describes the learner's progress for the operator. */
    String how(Progress learner, long end) {
        Round round = rounds.get(learner.peer());
        String number = round == null ? "" : String.format(Locale.ROOT, " (round %,d)", round.number);
        return !learner.answered()
                ? learner.peer() + " is invited and has not answered yet"
                : learner.peer()
                        + String.format(Locale.ROOT, " holds the log up to index %,d of %,d", learner.match(), end)
                        + (learner.pulls() && learner.match() == 0 ? " and is downloading a snapshot" : number);
    }

    private Round round(Progress learner, long end, long now) {
        return rounds.computeIfAbsent(learner.peer(), met -> new Round(end, now));
    }
}
