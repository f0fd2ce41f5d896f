package io.murmuration.core.client;

import io.murmuration.core.model.ClientRpc;
import java.time.Duration;
import java.util.List;

/**
 * The settings of one group's client.
 *
 * @param node this node's name; the leader search starts here if it is a member
 * @param members the names of the members, which are tried in turn while the leader is unknown
 * @param bytesMax the maximum total size of pending commands
 * @param sessionIdle how long a session may be idle before it expires
 * @param crowd the busy groups of this node
 */
public record ClientSettings(
        String group,
        String node,
        List<String> members,
        Duration electionTimeout,
        long bytesMax,
        Duration sessionIdle,
        Crowd crowd) {
    /** How often {@link #retryAfter} doubles at most; by then it has reached T. */
    private static final int DOUBLINGS_MAX = 4;

    /**
     * Creates settings with the default session expiry and without a {@link Crowd}.
     *
     * @param bytesMax the maximum total size of pending commands
     */
    public ClientSettings(String group, String node, List<String> members, Duration electionTimeout, long bytesMax) {
        this(group, node, members, electionTimeout, bytesMax, ClientRpc.SESSION_IDLE_MAX, Crowd.NONE);
    }

    /** Copies the list and checks that it is not empty. */
    public ClientSettings {
        members = List.copyOf(members);
        if (members.isEmpty()) {
            throw new IllegalArgumentException("A group needs at least one member. Name the members of " + group + ".");
        }
    }

    /** {@return a copy with the given crowd} */
    public ClientSettings among(Crowd others) {
        return new ClientSettings(group, node, members, electionTimeout, bytesMax, sessionIdle, others);
    }

    /** T, the unit of all the client's timers. */
    long tNanos() {
        return electionTimeout.toNanos();
    }

    /** The idle time after which a session is reopened before use, well before it can expire. */
    long renewNanos() {
        return sessionIdle.toNanos() / 6;
    }

    /**
     * The suggested delay before a retry after an overload refusal. It starts at T / 10, in which a healthy leader
     * drains its queue many times, and doubles with each further refusal, up to T.
     *
     * @param refusals the leader's refusals since its last reply
     */
    Duration retryAfter(int refusals) {
        Duration hint =
                electionTimeout.dividedBy(10).multipliedBy(1L << Math.min(Math.max(0, refusals - 1), DOUBLINGS_MAX));
        return hint.compareTo(electionTimeout) > 0 ? electionTimeout : hint;
    }
}
