package io.murmuration.core.log;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this replica has caught up since it started. A rolling restart must wait for that before the next
 * node, or a majority could lack committed entries. Not thread-safe.
 */
final class StartupCatchUp {
    private static final long UNKNOWN = -1;

    /** The commit index when the log first held all committed entries. */
    private long goal = UNKNOWN;

    boolean isAwaited() {
        return goal == UNKNOWN;
    }

    /** Records that the log holds all committed entries, up to this index. */
    void level(long commit) {
        if (isAwaited()) {
            goal = commit;
        }
    }

    /** Why this node cannot take another member's place in the quorum yet, or null. */
    @Nullable
    String why(LogState state) {
        if (state.members().contains(state.self()) && !state.members().votes(state.self())) {
            return "This node is a learner: it receives the log and becomes a voter when it has caught up. If no"
                    + " membership change is in progress, add it again.";
        }
        return !isAwaited() && state.applied() >= goal
                ? null
                : String.format(
                        Locale.ROOT,
                        "This node has not caught up yet since it started: its log ends at %,d, and it has applied"
                                + " %,d. Wait for it to catch up.",
                        state.tail().lastIndex(),
                        state.applied());
    }
}
