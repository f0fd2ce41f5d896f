package io.murmuration.core.log;

import io.murmuration.core.model.LogRpc.RetainAfter;
import io.murmuration.core.model.time.Deadline;
import java.util.Collection;
import java.util.stream.LongStream;

/**
 * Tells the followers which entries the leader retains for a lagging member, so that they retain them too. Otherwise
 * each election would cost that member a download, and it would never catch up while downloads outlast leaderships.
 *
 * <p>A notice is repeated every T while the log grows. If the last one is lost, a follower retains the entries only
 * until they reach the limits of {@link LogMemoryPolicy}. Not thread-safe.
 */
final class RetentionNotices {
    private final LogState state;
    private final long term;
    private final Collection<Progress> followers;
    private long dueAt;

    /** The commit index at least T ago. A member that has these entries does not count as lagging. */
    private long earlierCommit;

    RetentionNotices(LogState state, long term, Collection<Progress> followers, long now) {
        this.state = state;
        this.term = term;
        this.followers = followers;
        beginInterval(now);
    }

    /** On the hot path. */
    boolean isDue(long now) {
        return Deadline.due(dueAt, now) && state.memoryPolicy().isDownloadCostly();
    }

    /** Takes the indexes after which the members need entries. It sends nothing while none of them lags. */
    void send(LongStream needed, long now) {
        long oldest = needed.filter(index -> index >= state.tail().base().index() && index < earlierCommit)
                .min()
                .orElse(CompactedPrefix.NO_PIN);
        if (oldest != CompactedPrefix.NO_PIN || state.memoryPolicy().retainedAfter() != CompactedPrefix.NO_PIN) {
            for (Progress follower : followers) {
                if (follower.state() == Progress.State.REPLICATING) {
                    state.emit(new Effect.Send(follower.peer().node(), new RetainAfter(term, 0, oldest)));
                }
            }
        }
        state.memoryPolicy().retainAfter(oldest);
        beginInterval(now);
    }

    /**
     * The index of the last notice, while a member may still be downloading an earlier leader's snapshot. This leader
     * does not see those pulls, so it has no other way to know which entries must follow.
     */
    long inherited(long now) {
        long silenceMax = Replication.PULL_TIMEOUTS * state.settings().timeoutNanos();
        for (Progress follower : followers) {
            if (follower.match() == 0 && !follower.pulls() && now - follower.heardAt() < silenceMax) {
                return state.memoryPolicy().retainedAfter();
            }
        }
        return CompactedPrefix.NO_PIN;
    }

    private void beginInterval(long now) {
        dueAt = Deadline.after(now, state.settings().timeoutNanos());
        earlierCommit = state.commit();
    }
}
