package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Tells which voters could serve at once if they led. A voter that has just restarted holds the log long before it has
 * applied it, and as leader it would answer no caller until then. While its other groups catch up, they take most of
 * its CPU time, so it would answer too few. Not thread-safe.
 */
final class AppliedLag {
    /** For how many election timeouts after its return a voter's lag delays the transfers of other groups. */
    static final int CATCH_UP_TIMEOUTS_MAX = 1_200;

    private final ElectionState state;

    /** What the leader had applied T to 2 T ago, because under load no follower has applied everything. */
    private long required;

    private long next;
    private long sampledAt;

    /** Since when no quorum has kept up. */
    private long laggingSince = Deadline.NEVER;

    AppliedLag(ElectionState state, long now) {
        this.state = state;
        this.required = state.stalls.applied();
        this.next = required;
        this.sampledAt = now;
    }

    void sample(long now) {
        if (now - sampledAt >= state.timeout) {
            sampledAt = now;
            required = next;
            next = state.stalls.applied();
        }
    }

    /** Tells this node's other groups about a voter that catches up. Call it before the contact is updated. */
    void heard(Peer from, FollowerContact follower, HeartbeatReply reply, long now) {
        if (now - follower.heardAt >= StallDetector.STALL_TIMEOUTS * state.timeout) {
            follower.returnedAt = now;
        }
        if (follower.returnedAt == Deadline.NEVER) {
            return;
        }
        if (!isBehind(reply.applied()) || now - follower.returnedAt >= CATCH_UP_TIMEOUTS_MAX * state.timeout) {
            follower.returnedAt = Deadline.NEVER;
        } else if (reply.healthy() && state.members.votes(from)) {
            state.catchUps.continues(from.node(), now + state.timeout);
        }
    }

    /** Whether a voter could not serve, for as long as a silent one takes to count as stopped. */
    boolean isStalled(FollowerContact follower, HeartbeatReply reply, long now) {
        follower.keptUpAt = isBehind(reply.applied()) ? follower.keptUpAt : now;
        return !reply.healthy() || now - follower.keptUpAt >= StallDetector.STALL_TIMEOUTS * state.timeout;
    }

    boolean isBehind(long applied) {
        return applied < required;
    }

    /**
     * Whether, for as long as a stall takes, no quorum has kept up, and a voter has lacked nothing but the time to
     * apply its log. A slow voter that no quorum needs thus costs no more than a stopped one.
     */
    boolean quorumLags(Collection<VoterStatus> heard, long now) {
        List<VoterStatus> keepingUp = new ArrayList<>();
        boolean lags = false;
        for (VoterStatus voter : heard) {
            HeartbeatReply said = voter.said();
            if (said.healthy() && !isBehind(said.applied())) {
                keepingUp.add(voter);
            } else if (said.healthy() && said.applied() < said.last().index()) {
                lags = true;
            }
        }
        if (!lags || SuccessorRule.isQuorum(state.members, state.self, keepingUp)) {
            laggingSince = Deadline.NEVER;
            return false;
        }
        laggingSince = laggingSince == Deadline.NEVER ? now : laggingSince;
        return now - laggingSince >= StallDetector.STALL_TIMEOUTS * state.timeout;
    }
}
