package io.murmuration.core.election;

import io.murmuration.core.model.Peer;
import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a voter with a higher {@code murmuration.priority} should take over. That voter must have been
 * healthy and caught up for 2 T without interruption. Caught up means holding what the leader held T to 2 T ago,
 * because under load no follower holds everything. Priorities never affect voting. Not thread-safe.
 */
final class PriorityTransfer {
    private static final int STEADY_TIMEOUTS = 2;
    /** The pause doubles with each failure up to 64 times the first. */
    private static final int DOUBLINGS_MAX = 6;

    private final ElectionState state;
    private long caughtUpIndex;
    private long nextCaughtUpIndex;
    private long sampledAt;
    private @Nullable Peer steady;
    private long since;
    private int failures;
    private boolean pauses;
    private long pausesUntil;

    PriorityTransfer(ElectionState state, long now) {
        this.state = state;
        this.caughtUpIndex = Long.MAX_VALUE;
        this.nextCaughtUpIndex = state.stalls.last().index();
        this.sampledAt = now;
    }

    /** The voter that should take over now, if any. */
    Optional<Peer> now(Collection<VoterStatus> heard, long now) {
        if (now - sampledAt >= state.timeout) {
            sampledAt = now;
            caughtUpIndex = nextCaughtUpIndex;
            nextCaughtUpIndex = state.stalls.last().index();
        }
        Peer preferred =
                SuccessorRule.preferred(state.priority(), caughtUpIndex, heard).orElse(null);
        if (preferred == null || !preferred.equals(steady)) {
            steady = preferred;
            since = now;
        }
        pauses = pauses && now - pausesUntil < 0;
        boolean long2T = preferred != null && !pauses && now - since >= STEADY_TIMEOUTS * state.timeout;
        return long2T ? Optional.ofNullable(preferred) : Optional.empty();
    }

    /**
     * Backs off after a failed transfer. This is separate from {@link TransferCooldown}, which would keep a leader from
     * resigning if its disk stalled during the backoff.
     */
    void failed(long now) {
        pauses = true;
        pausesUntil = now + ((TransferCooldown.TIMEOUTS * state.timeout) << failures);
        failures = Math.min(failures + 1, DOUBLINGS_MAX);
    }
}
