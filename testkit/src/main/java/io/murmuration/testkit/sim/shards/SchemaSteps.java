package io.murmuration.testkit.sim.shards;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.sharding.shard.ShardState;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.IndexChecks;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the states that changes of the stored schema make between two commands of a shard. They share one
 * {@link History}, and a read may see any of them. Not thread-safe.
 */
final class SchemaSteps {
    private final Map<SimNode, Position> positions = new HashMap<>();
    private final Map<History, Set<Object>> states = new HashMap<>();

    private record Position(long instance, long restoredAt, long changes) {}

    /** {@code folded} gives the state after the last command of a history, if that was observed. */
    void stepped(SimNode node, Function<History, @Nullable Object> folded) {
        Machine<?> machine = node.machine();
        ReplicaSchema schema = machine == null || !machine.hasState()
                ? null
                : machine.appliedState().schema();
        if (machine == null || schema == null) {
            return;
        }
        Position now = new Position(node.instanceOf(ActorKind.MACHINE), schema.resetAt(""), schema.changes());
        if (now.equals(positions.put(node, now))) {
            return;
        }
        TracedService.Traced traced = (TracedService.Traced) ((ShardState<?>) node.state()).content();
        Object before = folded.apply(traced.history());
        Predicate<byte[]> kept =
                key -> CellKeys.holdsValue(key) && !schema.dropped().contains(StoredRelations.nameOf(key));
        if (before != null && !States.contents(before, kept).equals(States.contents(traced, kept))) {
            throw Invariant.SAME_STATE.violatedBy(node.label() + " has the state " + traced.content() + " after "
                    + traced.history() + ", but the last of these has left " + before + ".");
        }
        IndexChecks.requireMatching(
                node, machine.state(), traced, machine.applied().index());
        states.computeIfAbsent(traced.history(), first -> new LinkedHashSet<>()).add(traced.content());
    }

    Set<Object> after(History history) {
        return states.getOrDefault(history, Set.of());
    }

    Stream<Object> all() {
        return states.values().stream().flatMap(Set::stream);
    }
}
