package io.murmuration.testkit.sim.shards;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Records each entry that a replica of a shard commits, and the state that it leads to. After a rollback, the entries
 * of a group form a tree. Not thread-safe.
 */
final class CommittedLogs implements SimObserver {
    /** An entry, and the simulated time at which it was first committed. */
    static final class Committed {
        final Entry entry;
        final long at;

        /** Null for a group's first entry, or if the replica has started from an ambiguous snapshot. */
        final @Nullable Committed previous;

        /** Null if no step of a replica has ended at this entry. */
        @Nullable
        ShardContents contents;

        private Committed(Entry entry, long at, @Nullable Committed previous) {
            this.entry = entry;
            this.at = at;
            this.previous = previous;
        }
    }

    private record Position(UUID group, long index) {}

    /** How far one run of a replica has been followed. */
    private static final class Followed {
        @Nullable
        ReplicatedLog log;

        @Nullable
        Committed last;

        long committed;
        long applied;
    }

    private final SimEngine engine;
    private final Map<Position, List<Committed>> entries = new HashMap<>();
    private final Map<SimNode, Followed> replicas = new HashMap<>();

    CommittedLogs(SimEngine engine) {
        this.engine = engine;
    }

    /** The entries that the histories of a group have at an index. */
    List<Committed> at(UUID group, long index) {
        return entries.getOrDefault(new Position(group, index), List.of());
    }

    /** The entries of all histories of a group, in no order. */
    List<Entry> of(UUID group) {
        return entries.entrySet().stream()
                .filter(each -> each.getKey().group().equals(group))
                .flatMap(each -> each.getValue().stream())
                .map(each -> each.entry)
                .toList();
    }

    @Nullable
    Committed find(UUID group, Entry entry) {
        for (Committed each : at(group, entry.index())) {
            if (each.entry.equals(entry)) {
                return each;
            }
        }
        return null;
    }

    private @Nullable Committed only(UUID group, EntryId id) {
        List<Committed> found = at(group, id.index()).stream()
                .filter(each -> each.entry.id().equals(id))
                .toList();
        return found.size() == 1 ? found.get(0) : null;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // each run of a replica has its own log
    public void stepped(SimNode node) {
        ReplicatedLog log = node.log();
        Machine<?> machine = node.machine();
        UUID group = node.groupId();
        if (node.place() == 0 || log == null || machine == null || group == null) {
            return;
        }
        Followed replica = replicas.computeIfAbsent(node, first -> new Followed());
        if (replica.log != log || replica.committed < log.base().index()) {
            replica.log = log;
            replica.committed = log.base().index();
            replica.last = only(group, log.base());
        }
        while (replica.committed < log.commit()) {
            replica.last = add(group, node.entry(++replica.committed), replica.last);
        }
        if (replica.applied != machine.applied().index() && machine.hasState()) {
            replica.applied = machine.applied().index();
            Committed applied = only(group, machine.applied());
            if (applied != null && applied.contents == null) {
                applied.contents = node.disk().tables().inspect(() -> ShardContents.of(machine.appliedState()));
            }
        }
    }

    private Committed add(UUID group, Entry entry, @Nullable Committed previous) {
        Committed known = find(group, entry);
        if (known == null) {
            known = new Committed(entry, engine.now(), previous);
            entries.computeIfAbsent(new Position(group, entry.index()), first -> new ArrayList<>(1))
                    .add(known);
        }
        return known;
    }
}
