package io.murmuration.testkit.sim.random;

import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimRandom;
import java.util.ArrayList;
import java.util.List;

/** Stops single groups on single nodes in order, and starts them again in the same process later. Mutable. */
final class GroupRestarts {
    private final Simulation world;
    private final GroupProfile drawn;
    private final SimRandom random;
    private final long timeout;
    private boolean calm;
    private long count;

    GroupRestarts(Simulation world, GroupProfile drawn, SimRandom random) {
        this.world = world;
        this.drawn = drawn;
        this.random = random;
        this.timeout = world.profile().timeout;
    }

    void begin() {
        if (drawn.stops > 0) {
            next();
        }
    }

    /** What is stopped is started. */
    void calm() {
        calm = true;
        world.replicas().forEach(SimNode::startGroup);
    }

    long count() {
        return count;
    }

    private void next() {
        world.later(random.around(drawn.stops * timeout), "", () -> {
            if (!calm) {
                if (!world.idlePeriods().now()) {
                    strike();
                }
                next();
            }
        });
    }

    /** At once, where groups are stopped alone. */
    void disturb() {
        if (!calm && drawn.stops > 0) {
            strike();
        }
    }

    /** Half of the time a leader, as everywhere. */
    private void strike() {
        List<SimNode> running = new ArrayList<>(world.replicas());
        running.removeIf(node -> !node.up() || node.closed());
        List<SimNode> leaders = running.stream().filter(SimNode::leads).toList();
        boolean leader = random.nextBoolean() && !leaders.isEmpty();
        long lasting = random.around(2 * timeout);
        if (running.isEmpty()) {
            return;
        }
        SimNode node = random.pick(leader ? leaders : running);
        count++;
        world.trace(node.label() + " is stopped, and its neighbours are not");
        world.later(node, ActorKind.CALLER, 0, " stops", () -> {
            if (!calm) {
                node.stopGroup();
            }
        });
        world.later(node, ActorKind.CALLER, lasting, " starts again", node::startGroup);
    }
}
