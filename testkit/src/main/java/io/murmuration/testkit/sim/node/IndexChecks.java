package io.murmuration.testkit.sim.node;

import io.murmuration.core.apply.Machine;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.IndexCheck;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.spi.EntityRefused;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.States;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares the indices of one replica with its rows and its release. */
public final class IndexChecks {
    private IndexChecks() {}

    /** Only an index that some release lacks may be wrong, and only if the replica knows that. */
    public static void requireMatching(SimNode node, Object live, Object plain, long index) {
        if (!States.kinds(plain).needMaintenance()) {
            return;
        }
        Set<String> distrusted = States.cells(live).rules().mismatched();
        IndexStates indices = IndexStates.read(States.cells(plain));
        Set<String> wrong = new TreeSet<>(indices.stale().keySet());
        wrong.retainAll(indices.maintained().keySet());
        wrong.addAll(distrusted);
        wrong.removeIf(id -> node.group().optionalIndices().contains(id));
        mismatched(plain).stream().filter(id -> !distrusted.contains(id)).forEach(wrong::add);
        if (!wrong.isEmpty()) {
            throw Invariant.INDEX_MATCHES.violatedBy(node.name() + " at index " + index + ": the entries of " + wrong
                    + " do not match the rows. An index function must give the same values in every release.");
        }
    }

    private static List<String> mismatched(Object plain) {
        IndexCheck check = new IndexCheck(States.kinds(plain), States.cells(plain));
        States.cells(plain).scan(new byte[0], CellKeys.end(), false, cell -> {
            check.add(cell.key(), cell.value());
            return true;
        });
        return check.mismatched();
    }

    /** Returns null if a replica has exactly the indices of its release, and nothing that was dropped. */
    public static @Nullable String whyUnsettled(SimNode node) {
        Machine<?> machine = node.machine();
        if (machine == null || !machine.hasState()) {
            return node.label() + " has no state";
        }
        if (EntityState.in(machine.state()) == null) {
            return null;
        }
        Object plain = node.state();
        requireMatching(node, machine.state(), plain, machine.applied().index());
        Cells cells = States.cells(plain);
        StoredSchema stored = StoredSchema.read(cells);
        if (stored == null) {
            return node.label() + " has no description";
        }
        IndexStates indices = IndexStates.read(cells);
        Set<String> declared = States.indices(
                node.environment().machine(node), machine.members().machineVersion());
        Set<String> distrusted = States.cells(machine.state()).rules().mismatched();
        if (!indices.maintained().keySet().equals(declared)
                || !indices.building().equals(indices.problems().keySet())
                || !indices.building().stream().allMatch(id -> isBlockedByARow(plain, id))
                || !indices.stale().isEmpty()
                || !distrusted.isEmpty()) {
            return node.label() + " declares " + declared + ", but has " + indices + " and distrusts " + distrusted;
        }
        if (!States.contents(plain, key -> IndexStates.isLocal(key) && !declared.contains(States.indexOf(key)))
                .isEmpty()) {
            return node.label() + " keeps entries of a former index";
        }
        return stored.dropped().stream().anyMatch(name -> StoredRelations.hasCells(cells, name))
                ? node.label() + " keeps data of " + stored.dropped()
                : null;
    }

    private static boolean isBlockedByARow(Object plain, String id) {
        try {
            new SchemaChange(SchemaChange.Step.BUILD, id).applyTo(States.cells(plain), States.kinds(plain), 1, 0);
            return false;
        } catch (EntityRefused refused) {
            return true;
        }
    }
}
