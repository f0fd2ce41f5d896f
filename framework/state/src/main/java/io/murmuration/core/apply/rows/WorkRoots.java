package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.model.ManagedState.Effect;
import io.murmuration.core.model.request.Source;
import io.murmuration.machine.Action;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows the work of a restored group back to its root, through timers, results and sent commands. A row is deleted
 * with its timer or effects, or at the latest with the {@link ListedOutcomes}. Replicated state. Not thread-safe.
 */
public final class WorkRoots {
    /** A kind is stored as its position in this list. */
    private static final List<Kind> KINDS = List.of(Kind.BACKUP, Kind.CALLER, Kind.OTHER_SHARD, Kind.RELAYED);

    private final OutcomeRows rows;

    /** What some work follows from. */
    public enum Kind {
        /** Work that was pending in the backup, and may happen for the second time. */
        BACKUP,
        /** A command that a caller has sent since the restore. It repeats nothing. */
        CALLER,
        /** A command of another shard that has not said what it follows from. */
        OTHER_SHARD,
        /** Work that was pending in the backup, through a command of another shard, which may be late by any time. */
        RELAYED;

        boolean isRestored() {
            return this == BACKUP || this == RELAYED;
        }
    }

    /**
     * The rows are part of a later backup, so a root has the indices that tell which restores it is new to.
     *
     * @param index the entry of the command, or 0
     * @param clockIndex the last entry that has postponed the work to a time of the wall clock, or 0
     * @param startMillis the elapsed time from which the undone time counts for this work, if that is later than for
     *     the whole group, or 0. It does not pass while the work waits
     */
    public record Root(Kind kind, long index, long clockIndex, long startMillis) {
        /** It has no row. */
        public static final Root BACKUP = new Root(Kind.BACKUP, 0, 0, 0);

        /** The root of the command in an entry. How much of the undone time its sender has used is unknown. */
        public static Root ofCommand(@Nullable Source source, long index, long nowMillis) {
            if (!(source instanceof Source.Dependency sender)) {
                return new Root(Kind.CALLER, index, 0, 0);
            }
            return switch (sender.origin()) {
                case UNKNOWN -> new Root(Kind.OTHER_SHARD, index, 0, 0);
                case BACKUP -> new Root(Kind.RELAYED, index, 0, nowMillis);
                case POSTPONED -> new Root(Kind.RELAYED, index, index, nowMillis);
                case CALLER -> new Root(Kind.CALLER, index, 0, 0);
            };
        }

        /** What it is to a restore whose backup ends with this index. */
        Kind after(long cut) {
            return index <= cut ? Kind.BACKUP : kind;
        }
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
        return value == null ? Root.BACKUP : read(new RowInput(value));
    }

    /** Whether the work with this row does what the old service has done. */
    static boolean onlyRepeats(byte[] value, long cut) {
        Root root = rootIn(value);
        return root.after(cut).isRestored() && root.clockIndex() <= cut;
    }

    private static Root read(RowInput in) {
        return new Root(KINDS.get((int) in.number()), in.number(), in.number(), in.number());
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
            } else if (action instanceof Action.Cancel) {
                rows.delete(timerRow(action.key()));
            } else if (action instanceof Action.Schedule timer) {
                boolean moved = !root.kind().isRestored() && !timer.key().equals(fired) && isPending.test(timer.key());
                scheduled(index, moved ? ofTimer(timer.key()) : root, timer);
            }
        }
        if (!root.equals(Root.BACKUP) && emitted > 0) {
            rows.put(OutcomeRows.key(OutcomeRows.ENTRY_ROOT, index), valueOf(root, emitted));
        }
    }

    private void scheduled(long index, Root root, Action.Schedule timer) {
        boolean postponed = timer.at() != null && !timer.delay().isZero();
        setOfTimer(timer.key(), postponed ? new Root(root.kind(), root.index(), index, root.startMillis()) : root);
    }

    void setOfTimer(String key, Root root) {
        if (root.equals(Root.BACKUP)) {
            rows.delete(timerRow(key));
        } else {
            rows.put(timerRow(key), valueOf(root, 1));
        }
    }

    void removed(Effect effect) {
        byte[] key = OutcomeRows.key(OutcomeRows.ENTRY_ROOT, effect.index());
        byte[] value = rows.get(key);
        if (value != null) {
            RowInput in = new RowInput(value);
            Root root = read(in);
            long left = in.number() - 1;
            if (left == 0) {
                rows.delete(key);
            } else {
                rows.put(key, valueOf(root, left));
            }
        }
    }

    private static byte[] valueOf(Root root, long pending) {
        return new RowOutput()
                .number(KINDS.indexOf(root.kind()))
                .number(root.index())
                .number(root.clockIndex())
                .number(root.startMillis())
                .number(pending)
                .finish();
    }
}
