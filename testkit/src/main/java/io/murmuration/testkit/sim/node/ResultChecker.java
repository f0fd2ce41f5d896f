package io.murmuration.testkit.sim.node;

import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.KeyPrefixes;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.spi.EntityRefused;
import io.murmuration.testkit.Incomparable;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.model.EffectIds;
import io.murmuration.testkit.sim.model.FoldInterceptor;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.node.LeaderFolds.Evaluation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Follows the logged results in one run of a replica. It records the replica's dry runs in {@link LeaderFolds}, and
 * compares its state, and what it folds again for its observers, with the leader's fold. Not thread-safe.
 */
final class ResultChecker implements FoldInterceptor {
    /** In between, only the cells of the last result are compared. */
    private static final int FULL_CHECK_INTERVAL = 16;

    private static final RowTable.Guard UNGUARDED = new RowTable.Guard(relation -> {}, warning -> {});

    private final SimNode node;
    private final Environment environment;
    private final Map<Long, Evaluation> dryRun = new HashMap<>();
    private List<Entry> proposed = List.of();

    /** The folds of the committed entries that the replica has yet to apply. */
    private final NavigableMap<Long, Evaluation> expected = new TreeMap<>();

    /** The cells after the last dry run, with which the next one shares its memory. */
    private Cells recent;

    private final Set<String> optionalIndices;
    private long checkedAt = -FULL_CHECK_INTERVAL;

    ResultChecker(SimNode node) {
        this.node = node;
        this.environment = node.environment();
        this.recent = States.cells(node.group().machine().initial());
        this.optionalIndices = node.group().optionalIndices();
    }

    /** Whether a fold that receives this state is at the level of logged results. */
    static boolean logsResults(Object state) {
        return States.cells(state).rules().keepsWork();
    }

    @Override
    public Applied<?, ?> around(Object before, Command<?> command, Meta meta, Supplier<Applied<?, ?>> fold) {
        if (States.cells(before).isDryRun()) {
            environment.works(node);
            return evaluate(before, command, meta, fold);
        }
        Evaluation leader = expected.get(meta.index());
        return leader == null
                        || leader.release() != node.release()
                        || node.group().hasRandomFolds()
                ? fold.get()
                : repeat(leader, command, meta, fold);
    }

    // ---- the leader

    private Applied<?, ?> evaluate(Object live, Command<?> command, Meta meta, Supplier<Applied<?, ?>> fold) {
        Cells table = ((RowTable) States.cells(live)).guardedBy(UNGUARDED);
        recent = node.disk().tables().inspect(() -> States.updated(recent, table));
        Object before = States.with(live, recent);
        Applied<?, ?> result = checking(States.contents(before, CellKeys::holdsValue), fold, thrown -> {
            if (!environment.machine(node).options().rejectsOnException()) {
                failUnlessOutdated(
                        FoldFailed.threw(node.group().name(), meta.index(), command, thrown)
                                .problem(),
                        thrown);
            }
        });
        Deque<RowTable.Write> writes = new ArrayDeque<>();
        for (RowTable.Write write = ((RowTable) States.cells(result.state())).writeAt(meta.index());
                write != null;
                write = write.earlier()) {
            writes.addFirst(write);
        }
        writes.forEach(write -> recent = recent.with(recent.cell(write.edit().key()), write.entity(), 1));
        dryRun.put(
                meta.index(),
                new Evaluation(
                                node.release(),
                                command,
                                meta,
                                before,
                                result,
                                written(result, meta),
                                EffectIds.emitters(result.state(), meta))
                        .leadingTo(States.with(result.state(), recent)));
        return result;
    }

    void dryRunRequested(DryRun request) {
        proposed = request.entries();
    }

    void dryRunEnded(DryRun.Result result) {
        result.replaced().forEach((index, payload) -> {
            SchemaChange change = payload.unevaluated() instanceof Payload.SchemaChanged changed
                    ? SchemaChange.parse(changed.change())
                    : null;
            Evaluation fold = dryRun.get(index);
            if (payload instanceof Payload.Evaluated && fold != null) {
                Object after = fold.result().state();
                if (change != null) {
                    after = States.with(
                            after,
                            change.applyTo(
                                    States.cells(after),
                                    States.kinds(after),
                                    1,
                                    fold.meta().version()));
                }
                Entry entry = proposed.get((int) (index - proposed.get(0).index()));
                environment.leaderFolds().admitted(node, entry, payload, fold.leadingTo(after));
            } else if (change != null && change.step() == SchemaChange.Step.UPGRADE_FAILED) {
                environment.checked(
                        () -> failUnlessOutdated(change.detail(), new IllegalStateException(change.detail())));
            }
        });
        dryRun.clear();
    }

    /** A group survives a fold that throws, but the test of an application must not. */
    private void failUnlessOutdated(String problem, Throwable thrown) {
        if (!node.group().hasRandomFolds() && !environment.isOutdated(node)) {
            throw new Violation("CORE", problem, thrown);
        }
    }

    // ---- every replica

    void committed(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.payload() instanceof Payload.Evaluated) {
                Evaluation fold = environment.leaderFolds().committed(node, entry);
                expected.put(entry.index(), fold);
                node.scans().committed(entry.index(), fold.release());
            } else {
                node.scans().committedWithoutResult(entry.index());
            }
        }
    }

    private Applied<?, ?> repeat(Evaluation leader, Command<?> command, Meta meta, Supplier<Applied<?, ?>> fold) {
        Applied<?, ?> result = checking(valuesOf(leader.before(), leader.written()), fold, thrown -> {
            throw notDeterministic(leader, thrown, leader.result());
        });
        environment.checked(() -> {
            List<byte[]> keys = new ArrayList<>(leader.written());
            keys.addAll(written(result, meta));
            Object own = summary(command, meta, result, keys);
            Object first = summary(leader.command(), leader.meta(), leader.result(), keys);
            if (!own.equals(first)) {
                throw notDeterministic(leader, own, first);
            }
        });
        return result;
    }

    private Object summary(Command<?> command, Meta meta, Applied<?, ?> result, List<byte[]> keys) {
        return List.of(
                command,
                meta,
                new Applied<>(
                        valuesOf(result.state(), keys),
                        result.reply(),
                        result.reason(),
                        result.rejection(),
                        result.actions()));
    }

    private Violation notDeterministic(Evaluation leader, Object own, Object first) {
        String why = Incomparable.say(
                Arrays.asList(leader.result().state(), leader.result().reply()));
        return Invariant.SAME_STATE.violatedBy(node.label() + " folded " + leader.command() + " at index "
                + leader.meta().index() + " with the result " + own + ", but the leader got " + first + "."
                + (why.isEmpty() ? "" : " The state machine may be correct: " + why));
    }

    /** The Machine has handled a message. */
    void stepped(Machine<?> machine) {
        long index = machine.applied().index();
        Evaluation leader = expected.get(index);
        expected.headMap(index, true).clear();
        if (leader == null || !machine.hasState()) {
            return;
        }
        Object live = machine.state();
        Object after = leader.result().state();
        requireOwners(live, leader);
        boolean same = States.cells(live).size() == States.cells(after).size()
                && valuesOf(live, leader.written()).equals(valuesOf(after, leader.written()));
        if (same && index - checkedAt >= FULL_CHECK_INTERVAL) {
            checkedAt = index;
            Object plain = States.with(
                    live, node.disk().tables().inspect(() -> States.updated(States.cells(after), States.cells(live))));
            IndexChecks.requireMatching(node, live, plain, index);
            same = States.contents(plain, this::isShared).equals(States.contents(after, this::isShared));
        }
        if (!same) {
            throw Invariant.LOGGED_RESULT.violatedBy(node.label() + " has " + node.state() + " at index " + index
                    + ", but the leader's fold of " + leader.command() + " has returned " + after + ".");
        }
    }

    /** An export and a resharding put each effect with its owner. */
    private void requireOwners(Object live, Evaluation leader) {
        if (leader.emitters().isEmpty()) {
            return;
        }
        Map<UUID, byte[]> owners = new HashMap<>();
        byte[] from = {KeyPrefixes.NO_ENTITY, KeyPrefixes.EFFECT, 0};
        byte[] until = {KeyPrefixes.NO_ENTITY, KeyPrefixes.EFFECT + 1};
        var _ = node.disk()
                .tables()
                .inspect(() -> Optional.ofNullable(States.cells(live).scan(from, until, false, cell -> {
                    owners.put(RowFormat.effect(cell.stored()).id(), RowFormat.owner(cell.stored()));
                    return true;
                })));
        for (int at = 0; at < leader.emitters().size(); at++) {
            if (!Arrays.equals(
                    owners.get(EffectIds.of(leader.meta(), leader.emitters(), at)),
                    leader.emitters().get(at).entity())) {
                throw Invariant.ATOMIC.violatedBy(node.label() + " does not keep effect " + at + " of "
                        + leader.command() + " under the called entity that has emitted it.");
            }
        }
    }

    /** Runs a fold, which must not modify its input. {@code threw} receives an exception of the application. */
    private Applied<?, ?> checking(Object input, Supplier<Applied<?, ?>> fold, Consumer<Throwable> threw) {
        int hash = input.hashCode();
        Applied<?, ?> result;
        try {
            result = fold.get();
        } catch (EntityRefused | TableFailed ofTheFramework) {
            throw ofTheFramework;
        } catch (Throwable thrown) {
            environment.checked(() -> {
                if (thrown instanceof Violation found) {
                    throw found;
                }
                threw.accept(thrown);
            });
            throw thrown;
        }
        if (input.hashCode() != hash) {
            environment.checked(() -> {
                throw Invariant.STATE_IS_A_VALUE.violatedBy(
                        node.label() + " ran a fold that modified an existing entity"
                                + " or row. Return a new one instead of modifying the one that the fold receives.");
            });
        }
        return result;
    }

    private static List<byte[]> written(Applied<?, ?> result, Meta meta) {
        return ((RowTable) States.cells(result.state()))
                .editsAt(meta.index()).stream().map(RowTable.Edit::key).toList();
    }

    /** The wrappers of a state, around some of its cells. */
    private Object valuesOf(Object state, List<byte[]> keys) {
        return EntityState.rewrapped(
                state,
                node.disk()
                        .tables()
                        .inspect(() -> keys.stream()
                                .filter(this::isShared)
                                .map(States.cells(state)::cell)
                                .map(cell -> cell.exists() ? Optional.of(cell.value()) : Optional.empty())
                                .toList()));
    }

    private boolean isShared(byte[] key) {
        return States.isShared(key, optionalIndices);
    }
}
