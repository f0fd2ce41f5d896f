package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.model.ManagedState.Effect;
import io.murmuration.machine.Action;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows the work of a restored group back to its root, through timers, results and sent commands. A row is deleted
 * with its timer or effects, or at the latest with the {@link ListedOutcomes}. Replicated state. Not thread-safe.
 */
public final class WorkRoots {
    /** A root is stored as its position in this list. */
    private static final List<Root> ROOTS = List.of(Root.BACKUP, Root.CALLER, Root.OTHER_SHARD);

    private final OutcomeRows rows;

    /** What some work follows from. */
    public enum Root {
        /** Work that was pending in the backup, and may happen for the second time. It has no row. */
        BACKUP,
        /** A command that a caller has sent since the restore. It repeats nothing. */
        CALLER,
        /** A command of another shard, which may follow from either. */
        OTHER_SHARD
    }

    WorkRoots(OutcomeRows rows) {
        this.rows = rows;
    }

    public Root of(Effect effect) {
        return rootIn(rows.get(OutcomeRows.key(OutcomeRows.ENTRY_ROOT, effect.index())));
    }

    public Root ofTimer(String key) {
        return rootIn(rows.get(timerRow(key)));
    }

    private static Root rootIn(byte @Nullable [] value) {
        return value == null ? Root.BACKUP : ROOTS.get((int) new RowInput(value).number());
    }

    private static byte[] timerRow(String key) {
        return OutcomeRows.key(OutcomeRows.TIMER_ROOT, ListedOutcome.ofTimer(key));
    }

    /**
     * Notes the actions of a fold before they are performed. A timer that is only moved keeps its root.
     *
     * @param fired the key of the fold's own timer, or null
     */
    public void folded(
            long index,
            Root root,
            @Nullable String fired,
            List<ManagedTables.Prepared> actions,
            Predicate<String> isPending) {
        if (fired != null) {
            rows.delete(timerRow(fired));
        }
        long emitted = 0;
        for (ManagedTables.Prepared each : actions) {
            Action action = each.action();
            if (action instanceof Action.Emit) {
                emitted++;
            } else if (action instanceof Action.Cancel || (action instanceof Action.Schedule && root == Root.BACKUP)) {
                rows.delete(timerRow(action.key()));
            } else if (action instanceof Action.Schedule
                    && (action.key().equals(fired) || !isPending.test(action.key()))) {
                rows.put(timerRow(action.key()), valueOf(root, 1));
            }
        }
        if (root != Root.BACKUP && emitted > 0) {
            rows.put(OutcomeRows.key(OutcomeRows.ENTRY_ROOT, index), valueOf(root, emitted));
        }
    }

    void removed(Effect effect) {
        byte[] key = OutcomeRows.key(OutcomeRows.ENTRY_ROOT, effect.index());
        byte[] value = rows.get(key);
        if (value != null) {
            RowInput in = new RowInput(value);
            Root root = ROOTS.get((int) in.number());
            long left = in.number() - 1;
            if (left == 0) {
                rows.delete(key);
            } else {
                rows.put(key, valueOf(root, left));
            }
        }
    }

    private static byte[] valueOf(Root root, long pending) {
        return new RowOutput().number(ROOTS.indexOf(root)).number(pending).finish();
    }
}
