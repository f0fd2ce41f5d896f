package io.murmuration.testkit.sim.random;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimRandom;
import java.util.Arrays;

/**
 * Simulates rolling upgrades and rollbacks in runs with {@link Fault#UPGRADE}: each start of a process picks the
 * feature level that it allows. Other runs keep one level, and their commands need none. Not thread-safe.
 */
final class RollingUpgrades {

    private static final double UPGRADED = 0.7;
    private static final int RESTART_TIMEOUTS = 3;

    private final Simulation simulation;
    private final SimRandom random;
    private final boolean active;
    /** By node: the level of its current process, and the process instance that picked it. */
    private final int[] levels;

    private final long[] pickedBy;
    private boolean calm;

    RollingUpgrades(Simulation simulation, int nodes, SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        this.active = simulation.profile().has(Fault.UPGRADE);
        this.levels = new int[nodes];
        Arrays.fill(levels, simulation.profile().has(Fault.LATEST_LEVEL) ? FeatureLevel.LATEST : FeatureLevel.BASE);
        this.pickedBy = new long[nodes];
        Arrays.fill(pickedBy, -1);
    }

    /** The level that the node's current process allows. */
    int levelOf(SimNode node) {
        long process = node.lifeOf(ActorKind.CALLER);
        if (active && pickedBy[node.number()] != process) {
            pickedBy[node.number()] = process;
            levels[node.number()] = calm || random.chance(UPGRADED) ? FeatureLevel.LATEST : FeatureLevel.BASE;
        }
        return levels[node.number()];
    }

    void begin() {
        if (active) {
            restartLater();
        }
    }

    /** Stops the nodes that are not upgraded yet. The caller starts all that are down. */
    void calm() {
        calm = true;
        for (SimNode node : simulation.nodes()) {
            if (active && node.up() && levelOf(node) == FeatureLevel.BASE) {
                simulation.kill(node, "it is upgraded", 0);
            }
        }
    }

    private void restartLater() {
        long timeout = simulation.profile().timeout;
        simulation.later(random.around(RESTART_TIMEOUTS * timeout), "", () -> {
            if (!calm) {
                simulation.kill(
                        random.pick(simulation.nodes()),
                        "another build is deployed",
                        random.around(RESTART_TIMEOUTS * timeout));
                restartLater();
            }
        });
    }
}
