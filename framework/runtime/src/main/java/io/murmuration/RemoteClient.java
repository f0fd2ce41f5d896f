package io.murmuration;

import java.util.List;

/**
 * A client on a node without a replica, which can also send admin requests. Get one from
 * {@link Murmuration#client(Group, java.util.function.Supplier)}. Thread-safe.
 */
public interface RemoteClient extends GroupClient {
    /** {@return the API for members and leadership} */
    GroupAdmin admin();

    /**
     * Returns the members as one of them last reported. An idle client does not refresh them.
     *
     * @return their names; empty until the client has found the group, before which it sends no request
     */
    List<String> knownMembers();
}
