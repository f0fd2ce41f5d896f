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

    long heardAt;
    long sentAt;
    long answered;

    /** When this contact began, or last resumed after a silence. {@code NEVER} once the member has caught up. */
    long returnedAt;

    @Nullable
    HeartbeatReply said;

    FollowerContact(long now) {
        heardAt = now;
        sentAt = now;
        returnedAt = now;
    }
}
