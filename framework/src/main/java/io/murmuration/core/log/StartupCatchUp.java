package io.murmuration.core.log;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Mutable. Whether this replica has come level since it was started: whoever restarts nodes one by one waits for that
 * before the next one, or a majority would lack what the group has committed.
 */
final class StartupCatchUp {
    private static final long UNKNOWN = -1;

    /** What was committed when the log held all of that for the first time. */
    private long goal = UNKNOWN;

    boolean isAwaited() {
        return goal == UNKNOWN;
    }

    /** The log holds all that is committed, up to this index. */
    void level(long commit) {
        if (isAwaited()) {
            goal = commit;
        }
    }

    /** Why this member cannot stand in for another one yet, or null. */
    @Nullable
    String why(LogState state) {
        if (state.members().contains(state.self()) && !state.members().votes(state.self())) {
            return "This node receives the log and does not vote: it is to be a member when it has caught up. If no"
                    + " change of members is under way, order it to be added again.";
        }
        return !isAwaited() && state.applied() >= goal
                ? null
                : String.format(
                        Locale.ROOT,
                        "This node was started and has not caught up yet: its log ends at %,d, and it has applied %,d."
                                + " Give it time.",
                        state.tail().lastIndex(),
                        state.applied());
    }
}
