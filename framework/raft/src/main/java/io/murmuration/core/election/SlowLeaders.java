package io.murmuration.core.election;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import java.util.HashSet;
import java.util.Set;

/**
 * Tells slow work from a slow node: what has been slow under a quorum of leaders is the group's work. Not thread-safe.
 */
final class SlowLeaders {
    /** For how many election timeouts after it was last slow the group's work is known to be so. */
    static final int REMEMBERED_TIMEOUTS = 600;

    private final int evidenceTimeouts;
    private final Set<Peer> leaders = new HashSet<>();
    private boolean quorum;
    private long until;

    /** @param evidenceTimeouts for how long the leaders are remembered while they are not a quorum */
    SlowLeaders(int evidenceTimeouts) {
        this.evidenceTimeouts = evidenceTimeouts;
    }

    /** Records that a leader is slow, and returns whether the cause is the group's work. */
    boolean add(Peer leader, Members members, long timeout, long now) {
        leaders.removeIf(each -> now - until >= 0 || !members.votes(each));
        leaders.add(leader);
        quorum = Quorum.reached(members, leaders::contains);
        until = now + (quorum ? REMEMBERED_TIMEOUTS : evidenceTimeouts) * timeout;
        return quorum;
    }

    boolean isGroupsWork(long now) {
        return quorum && now - until < 0;
    }
}
