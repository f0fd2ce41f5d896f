package io.murmuration.testkit.sim.node;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.testkit.sim.model.Invariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reports the folds of one run of a replica with plain states, which stay readable when its table moves on. It also
 * checks what only a machine of entities can get wrong. {@link ResultChecker} takes over once results are logged. Not
 * thread-safe.
 */
final class EntityFolds implements StateMachine.Observer {
    /** A fold or two may pass before a snapshot is running that the next ones wait for. */
    private static final int FOLDS_OVER_BUDGET_MAX = 3;

    /** That check reads the whole table. */
    private static final int INDEX_CHECK_INTERVAL = 16;

    private final SimNode node;
    private final Map<String, String> timerOwners = new HashMap<>();

    /** The state after the last fold, as the replica has it and as the checkers have it. */
    private @Nullable Object live;

    private @Nullable Object plain;
    private List<byte[]> lastKeys = List.of();

    /** Whether a fold had written the table at the last fold. */
    private boolean written;

    private int foldsOverBudget;

    EntityFolds(SimNode node) {
        this.node = node;
    }

    private static EntityState<?> entities(@Nullable Object state) {
        return Objects.requireNonNull(EntityState.in(state));
    }

    @Override
    public void folded(Command<?> command, Meta meta, Object before, Applied<?, ?> result) {
        EntityState<?> after = entities(result.state());
        Object own = node.environment().unwrapped(command);
        String key = after.schema().commands().isInstance(own) ? after.schema().keyOf(own) : null;
        node.environment().checked(() -> {
            if (node.group().hasCalls()) {
                // Only its command tells which of an entry's folds has scheduled a timer.
                for (Action action : result.actions()) {
                    if (action instanceof Action.Schedule timer
                            && after.schema().commands().isInstance(timer.command())) {
                        requireOwnTimers(Objects.requireNonNull(after.schema().keyOf(timer.command())), List.of(timer));
                    }
                }
            } else if (key != null) {
                requireOwnTimers(key, result.actions());
            }
            requireBounded(Objects.requireNonNull(RowTable.of(before)), Objects.requireNonNull(RowTable.of(after)));
        });
        if (!ResultChecker.logsResults(before)) {
            report(command, meta, before, result);
        }
    }

    /** Reads the whole table only after a snapshot or a restart. Otherwise it reads what the fold has written. */
    @SuppressWarnings("ReferenceEquality") // comparing contents would read the table
    private void report(Command<?> command, Meta meta, Object before, Applied<?, ?> result) {
        Object plainBefore = plain != null && (before == live || isReused(before)) ? plain : node.detached(before);
        EntityState<?> after = entities(result.state());
        Cells table = (Cells) entities(plainBefore).table();

        List<byte[]> keys = new ArrayList<>();
        for (RowTable.Write write = ((RowTable) after.table()).writeAt(meta.index());
                write != null;
                write = write.earlier()) {
            keys.add(write.edit().key());
        }
        for (byte[] each : keys) {
            table = table.with(
                    table.cell(each),
                    node.disk().tables().inspect(() -> valueOf(after, each)).orElse(null),
                    1);
        }

        if (meta.index() % INDEX_CHECK_INTERVAL == 0) {
            IndexChecks.requireMatching(node, after, after.with(table), meta.index());
        }
        if (table.size() != after.size()) {
            throw Invariant.SAME_STATE.violatedBy(node.name() + " counts " + after.size() + " entities at index "
                    + meta.index() + ", but has " + table.size() + ".");
        }

        lastKeys = keys;
        written = Objects.requireNonNull(RowTable.of(after)).index() > 0;
        live = result.state();
        plain = EntityState.rewrapped(result.state(), after.with(table));
        Applied<?, ?> detached =
                new Applied<>(plain, result.reply(), result.reason(), result.rejection(), result.actions());
        node.environment().observer().folded(node, command, meta, plainBefore, detached);
    }

    /**
     * Whether a state is the result of the last fold's dry run, or differs only in rows that are not entities. An
     * observed machine folds again although it reuses that, so the two are compared here. The checkers compare replies,
     * timers and effects.
     */
    private boolean isReused(Object state) {
        RowTable refolded = Objects.requireNonNull(RowTable.of(Objects.requireNonNull(live)));
        RowTable table = Objects.requireNonNull(RowTable.of(state));
        if (!written || table.index() != refolded.index() || !Objects.equals(table.backing(), refolded.backing())) {
            return false;
        }
        Object reused = node.disk().tables().inspect(() -> lastChange(state));
        Object expected = lastChange(Objects.requireNonNull(plain));
        if (!reused.equals(expected)) {
            throw Invariant.SAME_STATE.violatedBy(node.name() + " has " + reused + " from the dry run of index "
                    + table.index() + ", but folding again gives " + expected + ".");
        }
        return true;
    }

    private Object lastChange(Object state) {
        return EntityState.rewrapped(
                state,
                lastKeys.stream().map(key -> valueOf(entities(state), key)).toList());
    }

    private static Optional<Object> valueOf(EntityState<?> state, byte[] key) {
        return Optional.of(((Cells) state.table()).cell(key))
                .filter(Cells.Cell::exists)
                .map(Cells.Cell::value);
    }

    private void requireOwnTimers(String key, List<Action> actions) {
        for (Action action : actions) {
            String owner = action instanceof Action.Emit
                            || action instanceof Action.Publish
                            || action.equals(Maintenance.SWEEP.timer())
                    ? null
                    : timerOwners.putIfAbsent(action.key(), key);
            if (owner != null && !owner.equals(key)) {
                throw Invariant.TIMER_ONCE.violatedBy(
                        "The entities " + owner + " and " + key + " share the timer " + action.key() + ".");
            }
        }
    }

    private void requireBounded(RowTable before, RowTable after) {
        Backing disk = after.backing();
        Machine<?> machine = node.machine();
        long ahead = disk == null || machine == null
                ? 0
                : machine.appliedState().kept().earlierBytes();
        if (disk != null && ahead > node.environment().tables().dryRunBytesMax(disk)) {
            throw Invariant.TABLE_BOUNDED.violatedBy(node.name() + " has continued its dry runs with " + ahead
                    + " bytes of results, which is more than half of its share of the heap.");
        }
        long bytesMax = disk == null ? Long.MAX_VALUE : 2 * disk.changesBytesMax();
        if (before.trimmed().heapBytes() < bytesMax) {
            foldsOverBudget = 0;
        } else if (after.heapBytes() > before.heapBytes() && ++foldsOverBudget > FOLDS_OVER_BUDGET_MAX) {
            throw Invariant.TABLE_BOUNDED.violatedBy(node.name() + " keeps folding with " + after.heapBytes()
                    + " bytes of changes, although its share of the heap is " + bytesMax + ".");
        }
    }
}
