package io.murmuration;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A client on a node without a replica, which can also send admin requests. Get one from
 * {@link Murmuration#client(Group, java.util.function.Supplier)}. Thread-safe.
 */
public interface RemoteClient extends GroupClient {
    /** {@return the API for members and leadership} */
    default GroupAdmin admin() {
        throw new UnsupportedOperationException(getClass().getName() + " has no admin API.");
    }

    /**
     * Returns the members as one of them last reported. An idle client does not refresh them.
     *
     * @return their names; empty until the client has found the group, before which it sends no request
     */
    List<String> knownMembers();

    /**
     * Returns the API for membership changes.
     *
     * @deprecated Use {@link #admin}.
     */
    @Deprecated(since = "0.3.0")
    Membership members();

    /**
     * Transfers leadership.
     *
     * @deprecated Use {@link #admin}.
     */
    @Deprecated(since = "0.3.0")
    CompletionStage<MembersView> transferLeadership(String node, Duration timeout);
}
