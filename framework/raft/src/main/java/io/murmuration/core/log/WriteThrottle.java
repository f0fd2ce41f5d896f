package io.murmuration.core.log;

import io.murmuration.core.model.time.Deadline;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Keeps proposals in the leader's queue while the log has used up a {@link RefillAllowance}. A small batch passes four
 * times in each T regardless, so that no follower can stop the group. On the hot path. Not thread-safe.
 */
final class WriteThrottle {
    /** The size of a batch that always passes. A larger entry passes alone. */
    static final long FLOOR_BYTES = 4 << 10;

    static final int FLOOR_BATCHES_PER_TIMEOUT = 4;

    /** A follower that is silent for this many T slows nobody. One that installs a snapshot reports every T. */
    static final int SILENCE_TIMEOUTS = 2;

    private static final long WARNING_INTERVAL_NANOS = 60_000_000_000L;

    private final LogState state;
    private final Collection<Progress> followers;
    private long floorAt;
    private long warnAt;
    private boolean holding;

    /** {@code followers} is a live view. */
    WriteThrottle(LogState state, Collection<Progress> followers, long now) {
        this.state = state;
        this.followers = followers;
        this.floorAt = now;
        this.warnAt = now;
    }

    /** Whether a batch may begin. If not, {@link #resumes} tells when it may. */
    boolean admits(long now) {
        Progress slowest = Deadline.due(floorAt, now) ? null : slowest(now);
        if (slowest == null || bytesLeft(slowest, now) > 0) {
            return true;
        }
        holding = true;
        if (Deadline.due(warnAt, now)) {
            warnAt = Deadline.after(now, WARNING_INTERVAL_NANOS);
            state.emit(new Effect.Warn("Commands are slowed until " + slowest.peer() + " is refilled, because the log"
                    + " that it needs would outgrow " + state.limits().retentionSetting() + ". Raise that limit, or"
                    + " give that node a faster link or disk. Stopping that node ends the slowdown."));
        }
        return false;
    }

    /** The size limit of the next batch. */
    long batchBytes(long now) {
        Progress slowest = slowest(now);
        long left = slowest == null ? Long.MAX_VALUE : bytesLeft(slowest, now);
        return Math.max(FLOOR_BYTES, Math.min(Leader.BATCH_BYTES, left));
    }

    void appended(long now) {
        floorAt = Deadline.after(now, state.settings().timeoutNanos() / FLOOR_BATCHES_PER_TIMEOUT);
    }

    /** Returns true once, when a batch that was held back may begin. */
    boolean resumes(long now) {
        boolean resumes = holding && admits(now);
        holding &= !resumes;
        return resumes;
    }

    long wakeAt() {
        return holding ? floorAt : Deadline.NEVER;
    }

    private @Nullable Progress slowest(long now) {
        Progress slowest = null;
        for (Progress each : followers) {
            if (each.pulls() && (slowest == null || bytesLeft(each, now) < bytesLeft(slowest, now))) {
                slowest = each;
            }
        }
        return slowest;
    }

    private long bytesLeft(Progress follower, long now) {
        long timeout = state.settings().timeoutNanos();
        long pin = follower.pin(Replication.PULL_TIMEOUTS * timeout, now);
        return pin == CompactedPrefix.NO_PIN
                        || follower.leaving()
                        || now - follower.heardAt() >= SILENCE_TIMEOUTS * timeout
                ? Long.MAX_VALUE
                : follower.refill().allowance().bytesLeft(pin, state, now);
    }
}
