package io.murmuration.core.election;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.time.Fitness;
import java.util.HashSet;
import java.util.Set;

/** Blames the group's work for what was slow under a quorum of leaders in close succession. Not thread-safe. */
final class SlowLeaders {
    /** For how many election timeouts after it was last slow the group's work is known to be so. */
    static final int REMEMBERED_TIMEOUTS = 600;

    private final Set<Peer> leaders = new HashSet<>();
    private boolean quorum;
    private long until;

    /** Records that a leader is slow, and returns whether the cause is the group's work. */
    boolean add(Peer leader, Members members, long timeout, long now) {
        leaders.removeIf(each -> now - until >= 0 || !members.votes(each));
        leaders.add(leader);
        quorum = Quorum.reached(members, leaders::contains);
        until = now + (quorum ? REMEMBERED_TIMEOUTS : Fitness.UNFIT_TIMEOUTS) * timeout;
        return quorum;
    }

    boolean isGroupsWork(long now) {
        return quorum && now - until < 0;
    }
}
