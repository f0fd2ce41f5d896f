package io.murmuration.core.election;

import java.util.Collection;
import java.util.List;

/**
 * Tells which voters could serve at once if they led. A voter that has just restarted holds the log long before it has
 * applied it, and as leader it would answer no caller until then. Not thread-safe.
 */
final class AppliedLag {
    private final ElectionState state;

    /** What the leader had applied T to 2 T ago, because under load no follower has applied everything. */
    private long required;

    private long next;
    private long sampledAt;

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

    List<VoterStatus> caughtUp(Collection<VoterStatus> heard) {
        return heard.stream().filter(voter -> !isBehind(voter.said().applied())).toList();
    }

    boolean isBehind(long applied) {
        return applied < required;
    }
}
