package io.murmuration.testkit.sim.random;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Injects the faults that the {@link FaultProfile} allows, at random intervals. Not thread-safe. */
final class FaultInjector {
    private static final Set<Fault> EVENTS = EnumSet.of(
            Fault.CUT,
            Fault.ONE_WAY,
            Fault.PAUSE,
            Fault.CRASH,
            Fault.POWER_FAILURE,
            Fault.ACTOR_FAILURE,
            Fault.FULL_DISK,
            Fault.DAMAGE,
            Fault.DAMAGED_SNAPSHOT,
            Fault.WIPE,
            Fault.CLOCK_DRIFT,
            Fault.CLOCK_JUMP,
            Fault.DAMAGED_TABLE);

    /** With this mean, a third of all partitions, pauses and outages outlast an election. */
    private static final int LASTING_TIMEOUTS = 2;

    private final Simulation simulation;
    private final SimEngine engine;
    private final FaultProfile profile;
    private final SimRandom random;
    private final NodeDownHints hints;
    private final List<Fault> events = new ArrayList<>();
    private boolean calm;
    private long count;

    FaultInjector(Simulation simulation, FaultProfile profile, SimRandom random, NodeDownHints hints) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.profile = profile;
        this.random = random;
        this.hints = hints;
        for (Fault fault : EVENTS) {
            if (profile.has(fault)) {
                events.add(fault);
            }
        }
    }

    void begin() {
        hints.begin();
        if (!events.isEmpty()) {
            next();
        }
    }

    void calm() {
        calm = true;
        for (SimNode node : simulation.replicas()) {
            node.disk().tables().full(false);
            if (node.disk().tables().revealDamage()) {
                simulation.kill(node, "its operator checks its tables", 0);
            }
        }
        hints.calm();
    }

    /** Returns the number of faults injected, excluding lost and delayed messages. */
    long count() {
        return count + hints.count();
    }

    /** Lets other nodes receive hints that the node's process has died. */
    void died(SimNode node) {
        hints.died(node);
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

    /** Injects a fault immediately, if any is allowed. */
    void disturb() {
        if (!calm && !events.isEmpty()) {
            inject(random.pick(events), victim());
        }
    }

    /** Picks a leader half of the time, because losing the leader stresses a group most. */
    private SimNode victim() {
        List<SimNode> leaders =
                simulation.replicas().stream().filter(SimNode::leads).toList();
        boolean leader = random.nextBoolean() && !leaders.isEmpty();
        return random.pick(leader ? leaders : simulation.replicas());
    }

    private void inject(Fault fault, SimNode node) {
        long lasting = FaultProfile.MILLI + random.around(LASTING_TIMEOUTS * profile.timeout);
        count++;
        switch (fault) {
            case CUT -> cut(2 * lasting);
            case ONE_WAY -> oneWay(node, lasting);
            case PAUSE -> engine.pause(node, lasting / 2);
            case CRASH -> simulation.kill(node, "SIGKILL", lasting);
            case POWER_FAILURE ->
                simulation
                        .nodes()
                        .forEach(each -> simulation.kill(each, "power failure", lasting / 2 + random.around(lasting)));
            case ACTOR_FAILURE -> failActor(node);
            case FULL_DISK -> fill(node, lasting);
            case DAMAGE -> {
                if (mayLose(node)) {
                    damage(node, lasting);
                }
            }
            case DAMAGED_SNAPSHOT -> {
                if (mayLose(node)) {
                    damageSnapshot(node, lasting);
                }
            }
            case DAMAGED_TABLE -> {
                if (mayLose(node)) {
                    damageTable(node, lasting);
                }
            }
            case WIPE -> {
                if (mayLose(node)) {
                    wipe(node, lasting);
                }
            }
            case CLOCK_DRIFT -> drift(node, random.between(-profile.driftPpm, profile.driftPpm));
            case CLOCK_JUMP -> jump(node, random.between(-3_600_000, 3_600_000));
            default -> throw new AssertionError(fault + " is not an event.");
        }
    }

    /** Partitions the nodes into two sides, either randomly or with a leader in a minority. */
    private void cut(long lasting) {
        List<SimNode> leaders =
                simulation.replicas().stream().filter(SimNode::leads).toList();
        boolean few = random.nextBoolean() && !leaders.isEmpty();
        long sides = few ? withFew(random.pick(leaders)) : random.nextLong();
        StringBuilder text = new StringBuilder("cut ");
        for (SimNode one : simulation.nodes()) {
            text.append((sides >> one.number() & 1) == 0 ? one.name() + " " : "");
        }
        engine.trace(text.append("off from the others").toString());
        for (SimNode one : simulation.nodes()) {
            for (SimNode other : simulation.nodes()) {
                if ((sides >> one.number() & 1) != (sides >> other.number() & 1)) {
                    engine.network().cut(one.number(), other.number(), engine.now() + lasting);
                }
            }
        }
    }

    /** Returns a bit mask of the node and a few others. Its leader is cut off while the rest elect a new one. */
    private long withFew(SimNode node) {
        int size = simulation.nodes().size();
        long few = 1L << node.number();
        for (int more = random.nextInt((size + 1) / 2); more > 0; more--) {
            few |= 1L << random.nextInt(size);
        }
        return few;
    }

    private void oneWay(SimNode node, long lasting) {
        int other = random.nextInt(simulation.nodes().size());
        if (other != node.number()) {
            engine.trace("cut the link from " + node.name() + " to "
                    + simulation.nodes().get(other).name());
            engine.network().cut(node.number(), other, engine.now() + lasting);
        }
    }

    private void failActor(SimNode node) {
        if (node.up() && node.election() != null) {
            engine.trace("an actor of " + node.label() + " fails");
            node.stopReplica("An actor failed.");
        }
    }

    private void fill(SimNode node, long lasting) {
        if (node.group().hasTable() && random.nextBoolean()) {
            engine.trace("the tables of " + node.label() + " have no room for " + lasting / FaultProfile.MILLI + " ms");
            node.disk().tables().full(true);
            engine.later(lasting, "", () -> node.disk().tables().full(false));
            return;
        }
        engine.trace("the disk of " + node.name() + " is full for " + lasting / FaultProfile.MILLI + " ms");
        full(node, true);
        engine.later(lasting, "the disk of " + node.name() + " has space again", () -> full(node, false));
    }

    private static void full(SimNode node, boolean now) {
        node.host().nodes().forEach(each -> each.disk().full(now));
    }

    /** Whether the node may lose its disk: every group must be bootstrapped on all nodes and keep a majority. */
    private boolean mayLose(SimNode node) {
        for (RunningGroup group : simulation.groups()) {
            SimNode each = group.node(node.name());
            if (each.lost()
                    || !group.checker().founded()
                    || awaitsHashes(group)
                    || !group.operators().survives(each)) {

                return false;
            }
        }
        return true;
    }

    /** Stored entities take no command until each member has shown its hash, or an operator has stepped in. */
    private boolean awaitsHashes(RunningGroup group) {
        return simulation.profile().has(Fault.OLDER_RELEASE)
                && group.group().hasEntities()
                && group.checker().featureLevel() < FeatureLevel.FLOOR;
    }

    private void damage(SimNode node, long down) {
        engine.trace("a record of " + node.name() + " is corrupted");
        // The groups share a journal, so none can read past the corrupt record.
        for (SimNode each : node.host().nodes()) {
            each.lose();
            each.disk().damage();
        }
        simulation.kill(node, "its machine restarts", down);
    }

    private void damageSnapshot(SimNode node, long down) {
        engine.trace("the newest snapshot of " + node.label() + " is corrupted");
        node.disk().damageSnapshot();
        if (random.nextBoolean()) {
            simulation.kill(node, "its machine restarts", down);
        }
    }

    private void damageTable(SimNode node, long down) {
        if (random.chance(0.25)) {
            simulation.kill(node, "its machine restarts", down);
            engine.trace("an older checkpoint replaces the newest of " + node.label());
            node.disk().tables().tamper(random);
        } else {
            engine.trace("the table of " + node.label() + " is corrupted");
            node.disk().tables().damage(random);
        }
    }

    private void wipe(SimNode node, long down) {
        simulation.kill(node, "its machine is replaced", down);
        engine.trace("the disk of " + node.name() + " is lost");
        node.host().nodes().forEach(SimNode::lose);
        node.host().wipe();
    }

    private void drift(SimNode node, long ppm) {
        engine.trace("the clock of " + node.name() + " drifts by " + ppm + " ppm");
        node.clock().drift(ppm, engine.now());
    }

    /**
     * A third of the jumps that can meet a timer with a wall-clock time are of up to a year. Half of all jumps move
     * every clock, because a group outvotes a single one.
     */
    private void jump(SimNode node, long drawn) {
        Machine<?> machine = node.machine();
        boolean far = drawn % 3 == 0
                && machine != null
                && machine.hasState()
                && machine.appliedState().managed().timers.count() > 0
                && node.managed().timers().stream().anyMatch(ManagedState.Timer::isOnClock);
        long millis = far ? drawn * 365 * 24 : drawn;
        for (SimNode each : drawn % 2 == 0 ? simulation.nodes() : List.of(node)) {
            engine.trace("the wall clock of " + each.name() + " jumps by " + millis + " ms");
            each.clock().jump(millis);
        }
    }
}
