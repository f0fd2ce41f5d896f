package io.murmuration.testkit.sim.random;

import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Redeployment;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.Arrays;

/**
 * Simulates rolling upgrades and rollbacks in runs with {@link Fault#UPGRADE}: each start of a process picks a release
 * of the state machine, and allows either the floor or the latest feature level. Other runs keep the latest level and
 * the first release. Not thread-safe.
 */
final class RollingUpgrades {

    private static final double UPGRADED = 0.7;
    private static final double LAST_RELEASE = 0.5;
    private static final int RESTART_TIMEOUTS = 3;

    private final Simulation simulation;
    private final SimEngine engine;
    private final SimRandom random;
    private final boolean active;
    /** By node: the level of its current process, and the process instance that picked it. */
    private final int[] levels;

    private final long[] pickedBy;
    private final int[] releases;
    private final int lastRelease;

    /** So many releases count as one, and take turns. Without the fault, a run has the last of them. */
    private final int variants;

    private boolean calm;

    RollingUpgrades(Simulation simulation, SimGroup group, SimRandom random) {
        int nodes = group.names().size();
        this.releases = new int[nodes];
        this.variants = group.hasRandomFolds() ? Redeployment.RandomFolds.VARIANTS : 1;
        this.lastRelease = group.releases().size() / variants - 1;
        Arrays.fill(releases, group.hasRandomFolds() ? lastRelease : 0);
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.random = random;
        this.active = simulation.profile().has(Fault.UPGRADE);
        this.levels = new int[nodes];
        Arrays.fill(levels, FeatureLevel.LATEST);
        this.pickedBy = new long[nodes];
        Arrays.fill(pickedBy, -1);
    }

    /** The level that the node's current process allows. */
    int levelOf(SimNode node) {
        pick(node);
        return levels[node.number()];
    }

    /** The release that the node's current process runs. */
    StateMachine<?> releaseOf(SimNode node) {
        pick(node);
        int variant = Math.floorMod(node.host().process() + node.number(), variants);
        return node.group().releases().get(variants * releases[node.number()] + variant);
    }

    /** Whether the node runs an older release than others may, so that it may be unable to apply their entries. */
    boolean isOutdated(SimNode node) {
        pick(node);
        return active && releases[node.number()] < lastRelease;
    }

    private void pick(SimNode node) {
        long process = node.instanceOf(ActorKind.CALLER);
        if (active && pickedBy[node.number()] != process) {
            pickedBy[node.number()] = process;
            boolean planned = simulation.profile().has(Fault.PLANNED_WORK);
            // In planned work, the first restart upgrades a node.
            boolean upgraded = calm || (planned ? process > 1 : random.chance(UPGRADED));
            levels[node.number()] = upgraded ? FeatureLevel.LATEST : FeatureLevel.FLOOR;
            releases[node.number()] = calm || planned || lastRelease == 0 || random.chance(LAST_RELEASE)
                    ? lastRelease
                    : random.nextInt(lastRelease);
        }
    }

    void begin() {
        if (active && !simulation.profile().has(Fault.PLANNED_WORK)) {
            restartLater();
        }
    }

    /** Stops the nodes that are not upgraded yet. The caller starts all that are down. */
    void calm() {
        calm = true;
        for (SimNode node : simulation.nodes()) {
            if (active && node.up() && (levelOf(node) < FeatureLevel.LATEST || isOutdated(node))) {
                simulation.kill(node, "it is upgraded", 0);
            }
        }
    }

    private void restartLater() {
        long timeout = simulation.profile().timeout;
        engine.later(random.around(RESTART_TIMEOUTS * timeout), "", () -> {
            if (!calm) {
                if (simulation.group().redeploysIndices()) {
                    // A replay from the start would build the indices with the new release's functions.
                    simulation.replicas().stream()
                            .filter(node -> node.hears(ActorKind.MACHINE) && random.nextBoolean())
                            .forEach(node ->
                                    node.post(ActorKind.GROUP, ActorKind.MACHINE, new SnapshotsMessage.TakeNow()));
                }
                simulation.kill(
                        random.pick(simulation.nodes()),
                        "another build is deployed",
                        random.around(RESTART_TIMEOUTS * timeout));
                restartLater();
            }
        });
    }
}
