package io.murmuration.testkit.sim.node;

import io.murmuration.actor.disk.LogDiskBudget;
import io.murmuration.actor.driver.ComparisonTurns;
import io.murmuration.actor.driver.EntityScans;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.actor.replica.NodeActivationHolds;
import io.murmuration.core.model.time.LinkWindows;
import io.murmuration.core.model.time.LostTime;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a machine: one process, its clocks and one disk, shared by the replicas of all its groups. One fsync covers
 * the writes of all groups, and a crash keeps the oldest unsynced records, whichever group wrote them. Not thread-safe.
 */
public final class SimHost {
    private final int number;
    private final SimClock clock;
    private final List<SimNode> nodes = new ArrayList<>();
    /** With several groups: the writer of each unsynced record, oldest first. */
    private final List<SimNode> unsynced = new ArrayList<>();

    private @Nullable SimHeartbeats heartbeats;
    private @Nullable SimBatching batching;
    private LogDiskBudget logDisk = new LogDiskBudget(Long.MAX_VALUE);
    private @Nullable EvictionShares memory;
    private @Nullable MemoryChecker memoryChecker;
    private EntityScans scans = new EntityScans();
    private ComparisonTurns comparisons = new ComparisonTurns();
    private LinkWindows linkWindows = new LinkWindows();
    private NodeActivationHolds holds = new NodeActivationHolds();
    private final SimVolume volume = new SimVolume(this);
    /** The nodes whose messages have reached this process. */
    private final Set<String> heardFrom = new TreeSet<>();

    private boolean hasAddresses = true;
    private boolean up;
    private long process;
    private int syncing;

    public SimHost(int number, SimRandom random) {
        this.number = number;
        // A monotonic clock may start at any value, even just before it overflows.
        long shown = random.between(-1_000_000_000_000L, 1_000_000_000_000L);
        this.clock =
                new SimClock(random.chance(0.25) ? Long.MAX_VALUE - random.around(5 * FaultProfile.SECOND) : shown);
    }

    /** Adds the replica of another group. */
    public void add(SimNode node) {
        nodes.add(node);
    }

    // ---- the process

    /** Starts the process and all its groups. */
    public void start() {
        up = true;
        process++;
        heardFrom.clear();
        volume.processStarts();
        comparisons = new ComparisonTurns();
        scans = new EntityScans();
        SimNode first = nodes.get(0);
        linkWindows = new LinkWindows(nodes.get(nodes.size() - 1).environment().pieceBytesMax());
        holds = new NodeActivationHolds();
        logDisk = new LogDiskBudget(() -> Math.min(
                first.environment().logDiskBytesMax() * nodes.size(),
                volume.space().logBytesMax()));
        Environment environment = first.environment();
        memory = new EvictionShares(
                new NodeMemory(
                        environment::heapBytesMax,
                        () -> environment.heapBytesMax() == Long.MAX_VALUE
                                ? Long.MAX_VALUE
                                : environment.memoryBytesMax(),
                        true,
                        Heap.UNLIMITED,
                        first::nanos),
                first::nanos);
        memoryChecker = new MemoryChecker(memory.node());
        heartbeats = several() ? new SimHeartbeats(this) : null;
        batching = new SimBatching(this);
        nodes.forEach(SimNode::open);
    }

    /**
     * Crashes the process and all its groups.
     *
     * @param kept how many unsynced records survive
     */
    public void crash(int kept) {
        up = false;
        heartbeats = null;
        for (SimNode node : nodes) {
            node.died(several() ? (int) writtenBy(node, kept) : kept);
        }
        unsynced.clear();
    }

    private long writtenBy(SimNode node, int first) {
        return unsynced.stream().limit(first).filter(node::equals).count();
    }

    /** The memory that all groups of the running process share. */
    EvictionShares memory() {
        return Objects.requireNonNull(memory);
    }

    MemoryChecker memoryChecker() {
        return Objects.requireNonNull(memoryChecker);
    }

    SimBatching batching() {
        return Objects.requireNonNull(batching);
    }

    ComparisonTurns comparisons() {
        return comparisons;
    }

    EntityScans scans() {
        return scans;
    }

    NodeActivationHolds holds() {
        return holds;
    }

    LinkWindows linkWindows() {
        return linkWindows;
    }

    Set<String> heardFrom() {
        return heardFrom;
    }

    /** From now on, its replicas know of no other node from their configuration. */
    public void forgetAddresses() {
        hasAddresses = false;
    }

    boolean hasAddresses() {
        return hasAddresses;
    }

    /** Whether more than one group runs here. */
    public boolean several() {
        return nodes.size() > 1;
    }

    /** The heartbeat batcher, which exists only with several groups. */
    SimHeartbeats heartbeats() {
        return Objects.requireNonNull(heartbeats, "Heartbeats are batched only on a running node with several groups.");
    }

    /**
     * Stops one replica.
     *
     * @throws Violation if that also stops another replica
     */
    void stopAlone(SimNode node, Runnable stop) {
        long before = otherInstances(node);
        stop.run();
        if (otherInstances(node) != before) {
            throw Invariant.NEIGHBOURS_LIVE.violatedBy(
                    "Stopping replica " + node.label() + " also stopped other replicas on its node.");
        }
    }

    private long otherInstances(SimNode node) {
        long instances = 0;
        for (SimNode other : nodes) {
            instances += other == node ? 0 : other.instanceOf(ActorKind.STORE) + other.instanceOf(ActorKind.GATEWAY);
        }
        return instances;
    }

    // ---- the disk

    /** A replica has written records to its journal. */
    void written(SimNode node, int records) {
        for (int record = 0; several() && record < records; record++) {
            unsynced.add(node);
        }
        sync();
    }

    /** Starts an fsync of all groups' writes, unless one is in flight. */
    private void sync() {
        if (nodes.stream().anyMatch(node -> node.disk().syncing())) {
            return;
        }
        boolean needed = false;
        for (SimNode node : nodes) {
            needed |= node.disk().startSync();
        }
        if (needed) {
            syncing = unsynced.size();
            nodes.get(0).environment().sync(nodes.get(0));
        }
    }

    /** Completes the fsync in flight. */
    public void synced() {
        unsynced.subList(0, syncing).clear();
        for (SimNode node : nodes) {
            if (node.disk().syncing()) {
                node.store().synced();
            }
        }
        sync();
        nodes.forEach(SimNode::stoppedIfIdle);
    }

    /** Erases the disk, for all groups. */
    public void wipe() {
        for (SimNode node : nodes) {
            node.disk().wipe();
            node.environment().observer().wiped(node);
        }
    }

    /** How many records a crash may lose. */
    public int unsynced() {
        int sum = 0;
        for (SimNode node : nodes) {
            sum += node.disk().unsynced();
        }
        return sum;
    }

    /** Registers the current instance of a group's Election for batched heartbeats. */
    void registers(SimNode node) {
        if (several()) {
            String group = node.group().name();
            node.post(
                    ActorKind.ELECTION,
                    ActorKind.HEARTBEATS,
                    new Message.Registered(group, node.instanceOf(ActorKind.ELECTION)));
        }
    }

    // ---- accessors

    int number() {
        return number;
    }

    SimClock clock() {
        return clock;
    }

    /** The node-wide election timeout T, in nanoseconds. Some groups use a longer one. */
    public long timeout() {
        return nodes.get(0).group().electionTimeout().toNanos();
    }

    boolean up() {
        return up;
    }

    /** How many times the process has started in this run. */
    public long process() {
        return process;
    }

    /** The replicas on this host, one per group. */
    public List<SimNode> nodes() {
        return nodes;
    }

    /** As in production, the scheduler's tick is no delay. Here it is up to T/10. */
    LostTime newLostTime() {
        return new LostTime(timeout() / 9);
    }

    LogDiskBudget logDisk() {
        return logDisk;
    }

    public SimVolume volume() {
        return volume;
    }
}
