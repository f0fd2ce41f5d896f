package io.murmuration.testkit.sim.random;

import io.murmuration.core.apply.leader.DiskCheck;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimVolume;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.List;

/** Gives the hosts volumes of a limited size, which other programs fill and free at random. Not thread-safe. */
final class FillingVolumes {

    private static final long TOTAL_BYTES = 64L << 30;

    /** One for each level of shortage. */
    private static final List<Long> FREE_BYTES = List.of(TOTAL_BYTES, 700L << 20, 450L << 20, 200L << 20);

    private final SimEngine engine;
    private final List<SimNode> nodes;
    private final SimRandom random;
    private final long timeout;

    FillingVolumes(Simulation simulation) {
        this.engine = simulation.engine();
        this.nodes = simulation.nodes();
        this.random = engine.random("volumes");
        this.timeout = simulation.profile().timeout;
    }

    /**
     * Called before the hosts start. An application's seeds are left out, because its tests rely on their harshness.
     */
    void begin() {
        if (engine.profile().has(Fault.FULL_DISK)
                && !nodes.get(0).group().codec().checksValues()
                && random.chance(1.0 / 3)) {
            nodes.forEach(node -> node.host().volume().resize(TOTAL_BYTES));
            next();
        }
    }

    private void next() {
        engine.later(random.around(2 * timeout), "", () -> {
            if (!engine.isCalm()) {
                long free = random.pick(FREE_BYTES);
                (random.nextBoolean() ? nodes : List.of(random.pick(nodes))).forEach(node -> leave(node, free));
                next();
            }
        });
    }

    private void leave(SimNode node, long bytes) {
        SimVolume volume = node.host().volume();
        if (volume.isLimited()) {
            engine.trace("the volume of " + node.name() + " has " + (bytes >> 20) + " MiB free");
            volume.leave(bytes);
            volume.measure();
        }
    }

    void calm() {
        nodes.forEach(node -> leave(node, TOTAL_BYTES));
    }

    static boolean refused(SimCall call) {
        return call.answer instanceof Reply.Aborted aborted && aborted.why().startsWith(DiskCheck.REFUSAL);
    }
}
