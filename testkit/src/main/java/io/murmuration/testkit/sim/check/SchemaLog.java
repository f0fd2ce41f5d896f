package io.murmuration.testkit.sim.check;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.PendingUpgrade;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.model.States;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Derives the states between two folds from the committed changes of the stored schema. Not thread-safe. */
final class SchemaLog {
    private final SimGroup group;
    private final InterventionModel interventions = new InterventionModel();
    private final NavigableMap<Long, UnaryOperator<Cells>> changes = new TreeMap<>();
    private int version;

    /** @param version the active machine version at the start of the log */
    SchemaLog(SimGroup group, int version) {
        this.group = group;
        this.version = version;
    }

    /** Takes each entry once, in order. */
    void committed(Entry entry) {
        if (!group.hasEntities()) {
            return;
        }
        int active = version;
        Payload payload = entry.payload() instanceof Payload.Aborted aborted
                ? aborted.original()
                : entry.payload().unevaluated();
        if (payload instanceof Payload.MembersSet set) {
            version = Math.max(version, set.members().machineVersion());
            if (version > active) {
                changes.put(entry.index(), cells -> PendingUpgrade.begun(cells, active, 1));
            }
        } else if (payload instanceof Payload.SchemaChanged changed) {
            changes.put(entry.index(), cells -> applied(SchemaChange.parse(changed.change()), cells, active));
        } else if (payload instanceof Payload.Proposed proposed && interventions.admits(proposed)) {
            SystemCommand command = Objects.requireNonNull(SystemCommand.of(proposed.command()));
            if (command.kind() == SystemCommand.Kind.REBUILD_INDEX) {
                changes.put(entry.index(), cells -> discarded(command.target(), cells, active));
            }
        }
    }

    private Cells discarded(String name, Cells before, int active) {
        Cells cells = before;
        for (String id : indicesNamed(name, before)) {
            cells = applied(new SchemaChange(SchemaChange.Step.DISCARD, id), cells, active);
        }
        return cells;
    }

    /** The described indices that an operator means by a name, which may omit the machine version. */
    static List<String> indicesNamed(String name, Cells cells) {
        return Optional.ofNullable(StoredSchema.read(cells)).stream()
                .flatMap(stored -> stored.indices().keySet().stream())
                .filter(id -> (id + "@").startsWith(name + "@"))
                .toList();
    }

    private Cells applied(SchemaChange change, Cells cells, int active) {
        return change.applyTo(cells, States.kinds(group.lastRelease().initial()), 1, active);
    }

    /** Returns what the state at one index has become at a later one, with no fold in between. */
    Object advanced(Object state, long from, long to) {
        Object next = state;
        for (UnaryOperator<Cells> change : changes.subMap(from, false, to, true).values()) {
            next = States.with(next, change.apply(States.cells(next)));
        }
        return next;
    }
}
