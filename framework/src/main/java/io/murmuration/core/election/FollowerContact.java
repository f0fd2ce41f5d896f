package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** What a leader knows of another member by the heartbeats between them. Mutable. */
final class FollowerContact {
    /** Who has answered the latest round comes first, and of those who have the same one, who did so soonest. */
    static final Comparator<FollowerContact> QUICKEST = (one, other) -> one.answered == other.answered
            ? Long.signum(one.heardAt - other.heardAt)
            : Long.compare(other.answered, one.answered);

    long heardAt;
    long sentAt;
    long answered;

    @Nullable
    HeartbeatReply said;

    FollowerContact(long now) {
        heardAt = now;
        sentAt = now;
    }
}
