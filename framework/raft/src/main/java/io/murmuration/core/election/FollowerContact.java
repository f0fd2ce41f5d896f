package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Holds what a leader knows about another member from their heartbeats. Not thread-safe. */
final class FollowerContact {
    /** Orders by the latest answered round, descending, and within a round by the earliest reply. */
    static final Comparator<FollowerContact> QUICKEST = (one, other) -> one.answered == other.answered
            ? Long.signum(one.heardAt - other.heardAt)
            : Long.compare(other.answered, one.answered);

    private static final int SAMPLE_TIMEOUTS = 10;

    long heardAt;
    long sentAt;
    long answered;

    /** When this contact began, or last resumed after a silence. {@code NEVER} once the member has caught up. */
    long returnedAt;

    /** When it last kept up with applying the log, or this contact began. */
    long keptUpAt;

    @Nullable
    HeartbeatReply said;

    /** How many stored entries it has yet to apply, if it lags by more than a sample and gains no ground; else 0. */
    long unapplied;

    private @Nullable HeartbeatReply sample;
    private long sampledAt;

    FollowerContact(long now) {
        heardAt = now;
        sentAt = now;
        returnedAt = now;
        keptUpAt = now;
    }

    void sampleFolds(HeartbeatReply reply, long timeout, long now) {
        HeartbeatReply before = sample;
        boolean behind = before != null && reply.applied() < before.last().index();
        unapplied = behind ? unapplied : 0;
        if (before == null || now - sampledAt >= SAMPLE_TIMEOUTS * timeout) {
            long gap = reply.last().index() - reply.applied();
            // Once reported, it must gain clearly, or the finding would come and go.
            double gapBefore =
                    before == null ? 0 : (before.last().index() - before.applied()) * (unapplied > 0 ? 0.99 : 1);
            boolean advances = before != null && reply.applied() > before.applied();
            unapplied = behind && advances && gap >= gapBefore ? gap : 0;
            sample = reply;
            sampledAt = now;
        }
    }
}
