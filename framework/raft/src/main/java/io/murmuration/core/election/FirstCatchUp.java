package io.murmuration.core.election;

import io.murmuration.core.model.time.Deadline;

/**
 * Tells this node's other groups while a follower catches up after its start, so that they can tell their leaders.
 * Those may lead none of the groups that are behind. Not thread-safe.
 */
final class FirstCatchUp {
    private final ElectionState state;
    private long since = Deadline.NEVER;
    private boolean ended;

    /** The commit index of at most T ago, because under load no follower has applied everything. */
    private long required = Long.MAX_VALUE;

    private long sampledAt;

    FirstCatchUp(ElectionState state) {
        this.state = state;
    }

    /** Called for each heartbeat, so a group without a leader delays no other. */
    void leaderHeard(long now) {
        if (ended || !state.stalls.logHasAnswered()) {
            return;
        }
        since = since == Deadline.NEVER ? now : since;
        if (!state.logIsStarting && (required == Long.MAX_VALUE || now - sampledAt >= state.timeout)) {
            required = state.stalls.commit();
            sampledAt = now;
        }
        ended = state.stalls.applied() >= required || now - since >= AppliedLag.CATCH_UP_TIMEOUTS_MAX * state.timeout;
        if (!ended && now - since >= state.timeout && state.members.votes(state.self) && state.stalls.healthy(now)) {
            state.catchUps.continues(state.self.node(), now + state.timeout);
        }
    }
}
