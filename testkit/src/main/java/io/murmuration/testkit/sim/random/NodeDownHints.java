package io.murmuration.testkit.sim.random;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.Set;

/**
 * Simulates LivenessActor, which hints to a node that another node's process is gone. A hint arrives soon or never, and
 * is repeated while the process is down. Some runs also have false hints. It uses its own random stream, so that it
 * does not alter runs without hints. Not thread-safe.
 */
public final class NodeDownHints {
    private static final double NEVER = 0.2;
    private static final double ONE = 0.2;
    private static final double FALSE = 0.3;
    /** A hint is sent up to this many times, evenly spaced over T. */
    private static final int REPETITIONS = 12;

    private final Simulation simulation;
    private final SimEngine engine;
    private final SimRandom random;
    private final long timeout;
    private final boolean enabled;
    private final boolean one;
    private final long latency;
    /** The mean time between false hints; 0 for none. */
    private final long falseEvery;

    private boolean calm;
    private long count;

    NodeDownHints(Simulation simulation, Set<Fault> allowed, SimRandom random) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.random = random;
        this.timeout = simulation.profile().timeout;
        this.enabled = !random.chance(NEVER) && allowed.contains(Fault.HINT);
        this.one = random.chance(ONE);
        this.latency = random.between(FaultProfile.MILLI / 10, timeout / 4);
        boolean some = random.chance(FALSE);
        long every = random.between(timeout / 2, 8 * timeout);
        boolean others = simulation.profile().steady == null
                && !simulation.profile().faults.isEmpty()
                && simulation.leadership().alone == null;
        this.falseEvery = some && others && allowed.contains(Fault.HINT) ? every : 0;
    }

    void begin() {
        if (falseEvery > 0) {
            next();
        }
    }

    void calm() {
        calm = true;
    }

    /** Returns the number of false hints. */
    long count() {
        return count;
    }

    /** Schedules hints about a dead process for all other nodes or only one, each with its own delay. */
    void died(SimNode node) {
        if (!enabled) {
            return;
        }
        long process = node.host().process();
        int chosen = random.nextInt(simulation.nodes().size());
        for (SimNode other : simulation.nodes()) {
            long soon = random.around(latency);
            if (other.number() != node.number() && (!one || other.number() == chosen)) {
                sendRepeatedly(node, process, other, soon, REPETITIONS);
            }
        }
    }

    private void sendRepeatedly(SimNode node, long process, SimNode other, long wait, int times) {
        engine.later(other, ActorKind.CALLER, wait, " receives a hint that " + node.name() + " is gone", () -> {
            boolean gone = !node.up() && node.host().process() == process;
            if (gone) {
                send(other, node.name());
            }
            if (gone && times > 1) {
                sendRepeatedly(node, process, other, timeout / REPETITIONS, times - 1);
            }
        });
    }

    private void next() {
        engine.later(random.around(falseEvery), "", () -> {
            if (!calm) {
                SimNode node = random.pick(simulation.nodes());
                SimNode other = random.pick(simulation.nodes());
                if (node != other && node.up() && other.up()) {
                    count++;
                    engine.trace(other.name() + " receives a false hint that " + node.name() + " is gone");
                    send(other, node.name());
                }
                next();
            }
        });
    }

    /** Sends the hint to all replicas of a node. */
    private static void send(SimNode other, String gone) {
        for (SimNode replica : other.host().nodes()) {
            if (replica.hears(ActorKind.ELECTION)) {
                replica.post(ActorKind.HEARTBEATS, ActorKind.ELECTION, new ElectionMessage.Gone(gone));
            }
        }
    }
}
