package io.murmuration.testkit.sim.flow;

import io.murmuration.actor.Wire;
import io.murmuration.actor.wait.WaitBudget;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.testkit.sim.engine.ApplicationGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** One group of a {@link FlowCluster}. Not thread-safe. */
final class FlowGroup extends ApplicationGroup {
    private final FlowProfile profile;
    private final NodeLimits limits;
    private final Set<String> refilled = new HashSet<>();
    private long heapBytesMax = Long.MAX_VALUE;

    FlowGroup(SimEngine engine, int place, SimGroup group, FlowProfile profile, TableProfile tables) {
        super(engine, place, group, tables);
        this.profile = profile;
        this.limits = profile.limits();
    }

    /** Whether this node was sent a part of a snapshot. */
    boolean hasRefilled(SimNode node) {
        return refilled.contains(node.name());
    }

    void limitHeap(long bytes) {
        heapBytesMax = bytes;
    }

    @Override
    public void works(SimNode node, long nanos) {
        super.works(node, nanos);
        reportStep(node);
    }

    @Override
    public void post(SimNode node, ActorKind from, ActorKind to, Object message) {
        if (from == ActorKind.MACHINE && to == ActorKind.ELECTION) {
            reportStep(node);
        }
        super.post(node, from, to, message);
    }

    /** In production, Election watches a counter of the Machine's folds and answers, even while its probe waits. */
    private void reportStep(SimNode node) {
        engine.later(
                node,
                ActorKind.ELECTION,
                worked(),
                "",
                () -> Objects.requireNonNull(node.election()).machineWorked(true, () -> false, node.nanos()));
    }

    @Override
    public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
        if (message.body() instanceof SnapshotRpc.SnapshotChunk) {
            refilled.add(other);
        }
        super.transmit(node, from, other, to, message);
    }

    @Override
    public NodeLimits limits() {
        return limits;
    }

    /** A node's groups pool their limits, and the idle ones need next to nothing. */
    @Override
    public long logDiskBytesMax() {
        return (long) profile.logCommands() * profile.weight() * profile.loadedGroups() / (profile.shards() + 1);
    }

    @Override
    public long heapBytesMax() {
        return heapBytesMax;
    }

    @Override
    public long memoryBytesMax() {
        return heapBytesMax / 5;
    }

    @Override
    public ElectionSettings election(SimNode node, Duration timeout) {
        int priority = profile.prefersFirst() && node.number() == 0 ? 1 : 0;
        return new ElectionSettings(
                timeout, priority, OptionalInt.empty(), node.host().several());
    }

    @Override
    public WaitBudget waitBudget(SimNode node) {
        return new WaitBudget(10_000, 64 << 20, 1, new AtomicInteger());
    }
}
