package io.murmuration.testkit.sim.availability;

import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.profile.SteadyLoad;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Takes a cluster under a {@link SteadyLoad} through a series of steps, and checks its callers. Not thread-safe. */
public abstract class SteadyRun {
    private static final int LASTING_TIMEOUTS_MIN = 40;
    private static final int WAIT_TIMEOUTS = 100;

    final SimEngine engine;
    final Deployment deployment;
    final AvailabilityChecker checker;
    final SimRandom random;
    final long timeout;
    final int hosts;
    private long steps;

    SteadyRun(SimEngine engine, Deployment deployment, int hosts) {
        this.engine = engine;
        this.deployment = deployment;
        this.checker = new AvailabilityChecker(engine, deployment);
        this.random = engine.random("steady run");
        this.timeout = engine.profile().timeout;
        this.hosts = hosts;
    }

    /** Returns null if the engine's run has random faults instead. */
    public static @Nullable SteadyRun of(SimEngine engine, Deployment deployment, int hosts) {
        SteadyLoad load = engine.profile().steady;
        if (load == null) {
            return null;
        }
        return load.kind() == Fault.PLANNED_WORK
                ? new PlannedWork(engine, deployment, hosts)
                : new LastingFaults(engine, deployment, hosts, load);
    }

    /** Takes steps until this time. The processes and the callers must be starting. */
    public void runUntil(long time) {
        sample();
        await(() -> IntStream.range(0, hosts).allMatch(checker::isReady), "Not all nodes are ready");
        do {
            steps += step() ? 1 : 0;
            deployment.groups().forEach(group -> group.catchUp().check());
        } while (engine.now() < Math.max(time, LASTING_TIMEOUTS_MIN * timeout));
        finish();
    }

    /** Runs after the last step, while the faults still last. */
    void finish() {}

    /** Advances the time, and returns whether it has done anything to the cluster. */
    abstract boolean step();

    private void sample() {
        if (!engine.isCalm()) {
            checker.sample();
            engine.later(timeout, "", this::sample);
        }
    }

    void await(BooleanSupplier holds, String otherwise) {
        long until = engine.now() + WAIT_TIMEOUTS * timeout;
        while (!holds.getAsBoolean()) {
            if (engine.now() > until) {
                throw Invariant.LIVENESS.violatedBy(otherwise + " after " + WAIT_TIMEOUTS + " election timeouts.");
            }
            engine.runFor(timeout / 20);
        }
    }

    SimNode node(int host) {
        return deployment.groups().get(0).nodes().get(host);
    }

    /** Picks the host of a leader half of the time. */
    int victim() {
        List<SimNode> leaders = random.pick(deployment.groups()).nodes().stream()
                .filter(SimNode::leads)
                .toList();
        return random.nextBoolean() && !leaders.isEmpty() ? leaders.get(0).number() : random.nextInt(hosts);
    }

    void start(int host) {
        engine.trace(node(host).name() + " returns");
        deployment.start(host);
        checker.started(host);
    }

    public AvailabilityChecker checker() {
        return checker;
    }

    /** The number of faults or rolling restarts. */
    public long steps() {
        return steps;
    }
}
