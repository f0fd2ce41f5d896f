package io.murmuration.testkit.sim.random;

import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.List;

/** Gracefully stops one group on one node at a time, and restarts it later in the same process. Not thread-safe. */
final class GroupRestarts {
    private final Simulation simulation;
    private final SimEngine engine;
    private final GroupProfile profile;
    private final SimRandom random;
    private final long timeout;
    private boolean calm;
    private long count;

    GroupRestarts(Simulation simulation, GroupProfile profile, SimRandom random) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.profile = profile;
        this.random = random;
        this.timeout = simulation.profile().timeout;
    }

    void begin() {
        if (profile.stops > 0) {
            next();
        }
    }

    /** Ends the faults and starts all stopped groups. */
    void calm() {
        calm = true;
        simulation.replicas().forEach(SimNode::startGroup);
    }

    long count() {
        return count;
    }

    private void next() {
        engine.later(random.around(profile.stops * timeout), "", () -> {
            if (!calm) {
                if (!simulation.idlePeriods().now()) {
                    stopGroup();
                }
                next();
            }
        });
    }

    /** Stops a group immediately, if the run has such stops. */
    void disturb() {
        if (!calm && profile.stops > 0) {
            stopGroup();
        }
    }

    /** Picks a leader half of the time. */
    private void stopGroup() {
        List<SimNode> running = new ArrayList<>(simulation.replicas());
        running.removeIf(node -> !node.up() || node.closed());
        List<SimNode> leaders = running.stream().filter(SimNode::leads).toList();
        boolean leader = random.nextBoolean() && !leaders.isEmpty();
        long lasting = random.around(2 * timeout);
        if (running.isEmpty()) {
            return;
        }
        SimNode node = random.pick(leader ? leaders : running);
        count++;
        engine.trace(node.label() + " is stopped, while the node's other groups keep running");
        engine.later(node, ActorKind.CALLER, 0, " stops", () -> {
            if (!calm) {
                node.stopGroup();
            }
        });
        engine.later(node, ActorKind.CALLER, lasting, " starts again", node::startGroup);
    }
}
