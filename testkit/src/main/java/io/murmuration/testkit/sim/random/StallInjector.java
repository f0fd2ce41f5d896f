package io.murmuration.testkit.sim.random;

import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.engine.DiskLatency;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.StalledActors;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Stalls disks, folds, Logs and the replication path, and shuts processes down gracefully. Its random stream is
 * separate from that of {@link FaultInjector}, so that it does not alter runs without these faults. Not thread-safe.
 */
final class StallInjector {
    private static final Set<Fault> EVENTS = EnumSet.of(
            Fault.STALLED_DISK, Fault.HUNG_FOLD, Fault.HUNG_LOG, Fault.GREY_PATH, Fault.STEADY_DISK, Fault.RETIREMENT);
    /** The cap on the random part of a temporary stall's duration, in election timeouts. */
    private static final int LASTING_MAX = 16;
    /** The mean number of reads per T on a leader that has leases. */
    private static final int READS = 15;
    /** The longest wait for leadership transfer in a graceful shutdown, as in production. */
    private static final long SHUTDOWN_WAIT_MAX = 3 * FaultProfile.SECOND;

    private final Simulation simulation;
    private final SimEngine engine;
    private final LeadershipProfile profile;
    private final StalledActors stalled;
    private final DiskLatency disks;
    private final SimRandom random;
    private final long timeout;
    private final List<Fault> events = new ArrayList<>();
    /** The replicas that a graceful shutdown is still waiting for. */
    private final Set<SimNode> awaited = new HashSet<>();

    private boolean calm;
    private long count;

    StallInjector(
            Simulation simulation,
            LeadershipProfile profile,
            StalledActors stalled,
            DiskLatency disks,
            SimRandom random) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.profile = profile;
        this.stalled = stalled;
        this.disks = disks;
        this.random = random;
        this.timeout = simulation.group().electionTimeout().toNanos();
        events.addAll(EVENTS);
        events.retainAll(profile.faults);
    }

    void begin() {
        if (!events.isEmpty()) {
            next();
        }
        simulation.groups().get(0).leadership().begin();
        if (profile.has(Fault.LEASE_READS)) {
            readNext();
        }
    }

    /**
     * Reads often from every node that considers itself leader, because a lease that is too long is wrong only briefly.
     */
    private void readNext() {
        engine.later(random.around(timeout / READS), "", () -> {
            if (!calm) {
                if (!simulation.idlePeriods().now()) {
                    simulation.replicas().stream()
                            .filter(SimNode::leads)
                            .forEach(node -> callersOf(node).read(node, 2 * timeout));
                }
                readNext();
            }
        });
    }

    private SimClients callersOf(SimNode node) {
        return simulation.groups().get(node.place()).clients();
    }

    /** Ends the faults. Restarts the nodes that are stalled permanently or are shutting down. */
    void calm() {
        calm = true;
        for (SimNode node : simulation.replicas()) {
            if (stalled.forEver(node, engine.now()) || node.leaving()) {
                simulation.kill(node, "its operator restarts it", FaultProfile.MILLI);
            }
        }
    }

    long count() {
        return count;
    }

    private void next() {
        engine.later(random.around(profile.interval), "", () -> {
            if (!calm) {
                if (!simulation.idlePeriods().now()) {
                    inject(random.pick(events), victim());
                }
                next();
            }
        });
    }

    /** Injects a fault immediately, if the run has any of these. */
    void disturb() {
        if (!calm && !events.isEmpty()) {
            inject(random.pick(events), victim());
        }
    }

    /** Prefers leaders, because a stalled follower has little effect. */
    private SimNode victim() {
        List<SimNode> leaders =
                simulation.replicas().stream().filter(SimNode::leads).toList();
        boolean leader = random.chance(0.7) && !leaders.isEmpty();
        return random.pick(leader ? leaders : simulation.replicas());
    }

    private void inject(Fault fault, SimNode node) {
        long lasting = timeout / 2 + Math.min(random.around(6 * timeout), LASTING_MAX * timeout);
        boolean permanent = random.chance(0.3);
        boolean anyway = random.chance(0.2);
        boolean others = simulation.replicas().stream().anyMatch(other -> stalled.any(other, engine.now()));
        if (!node.up() || (profile.alone != null && others && !anyway)) {
            return;
        }
        count++;
        long end = permanent ? StalledActors.FOR_EVER : engine.now() + lasting;
        switch (fault) {
            case STALLED_DISK -> stall(node, ActorKind.STORE, end);
            case HUNG_FOLD -> stall(node, ActorKind.MACHINE, end);
            case HUNG_LOG -> stall(node, ActorKind.LOG, end);
            case STEADY_DISK -> {
                engine.trace("the disk of " + node.name() + " is slow for " + lasting / FaultProfile.MILLI + " ms");
                disks.slow(node, engine.now() + lasting);
            }
            case GREY_PATH -> grey(node, engine.now() + lasting);
            case RETIREMENT -> retire(node);
            default -> throw new AssertionError(fault + " is not an event.");
        }
    }

    private void stall(SimNode node, ActorKind actor, long end) {
        String lasting = end == StalledActors.FOR_EVER
                ? "permanently"
                : "for " + (end - engine.now()) / FaultProfile.MILLI + " ms";
        engine.trace("the " + actor.word() + " of " + node.name() + " stalls " + lasting);
        stalled.begin(node, actor, engine.now(), end);
    }

    /** Drops replication traffic from a node, to it, or both. Heartbeats still arrive. */
    private void grey(SimNode node, long until) {
        boolean out = random.nextBoolean();
        boolean in = !out || random.nextBoolean();
        engine.trace("replication traffic is dropped " + (out ? in ? "from and to " : "from " : "to ") + node.name()
                + " for " + (until - engine.now()) / FaultProfile.MILLI + " ms");
        for (SimNode other : simulation.nodes()) {
            if (other != node && out) {
                engine.network().grey(node.number(), other.number(), until);
            }
            if (other != node && in) {
                engine.network().grey(other.number(), node.number(), until);
            }
        }
    }

    void retire(SimNode node) {
        engine.trace(node.name() + " shuts down gracefully");
        List<SimNode> all = node.host().nodes();
        awaited.removeAll(all);
        for (SimNode each : all) {
            simulation.groups().get(each.place()).leadership().retires(each);
            if (each.retire()) {
                awaited.add(each);
            }
        }
        if (all.stream().anyMatch(awaited::contains)) {
            long waitMax = Math.min(2 * timeout, SHUTDOWN_WAIT_MAX);
            engine.later(
                    node,
                    ActorKind.CALLER,
                    waitMax,
                    " times out waiting for a leadership transfer",
                    () -> stopped(node));
        } else {
            stopped(node);
        }
    }

    /** Called when one group of a process that is shutting down has transferred leadership, or does not need to. */
    void relieved(SimNode node) {
        awaited.remove(node);
        if (node.host().nodes().stream().noneMatch(awaited::contains)) {
            stopped(node);
        }
    }

    /** Ends the process after a graceful shutdown. */
    private void stopped(SimNode node) {
        node.host()
                .nodes()
                .forEach(each ->
                        simulation.groups().get(each.place()).leadership().stopped(each));
        simulation.kill(node, "it was shut down gracefully", FaultProfile.MILLI + random.around(2 * timeout));
    }
}
