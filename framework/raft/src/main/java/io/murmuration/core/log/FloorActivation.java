package io.murmuration.core.log;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Brings a new group, or one that an older release has stored, to {@link FeatureLevel#FLOOR}. Every member that may run
 * supports that level, so none is asked, and an absent one catches up later. It lasts for one term. Not thread-safe.
 *
 * <p>The leader first applies its no-op. Raft has then settled the members' different tails, and this release has
 * replayed the stored log. A release that cannot do so activates nothing.
 */
final class FloorActivation {
    private final LogState state;
    private final long noOp;
    private final BooleanSupplier mayAppend;
    private final MembershipCoordinator.Appender appender;
    private final EqualStatesCheck equalStates;
    private boolean applied;

    /** {@code mayAppend} is false while a configuration is uncommitted or a membership change is unfinished. */
    FloorActivation(LogState state, long noOp, BooleanSupplier mayAppend, MembershipCoordinator.Appender appender) {
        this.state = state;
        this.noOp = noOp;
        this.mayAppend = mayAppend;
        this.appender = appender;
        this.equalStates = new EqualStatesCheck(state);
    }

    /** Whether the leader may accept work, which its Machine then evaluates by today's rules. On the hot path. */
    boolean isApplied() {
        applied = applied || state.membersAt(state.applied()).featureLevel() >= FeatureLevel.FLOOR;
        return applied;
    }

    /** Called when something was committed or applied, and at {@link #wakeAt}. On the hot path. */
    void step(long now) {
        equalStates.step(now);
        Members members = state.members();
        if (members.featureLevel() < FeatureLevel.FLOOR
                && state.applied() >= noOp
                && mayAppend.getAsBoolean()
                && equalStates.passes()) {
            appender.append(members.withFeatureLevel(FeatureLevel.FLOOR), now);
        }
    }

    void compared(Map<String, String> hashes, Map<String, String> reasons, long now) {
        equalStates.compared(hashes, reasons, now);
        step(now);
    }

    EqualStatesCheck equalStates() {
        return equalStates;
    }

    long wakeAt() {
        return equalStates.wakeAt();
    }
}
