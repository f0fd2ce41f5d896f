package io.murmuration.testkit.sim.availability;

import io.murmuration.actor.status.NodeReport;
import io.murmuration.actor.status.StopRule;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.profile.FaultProfile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Restarts one node after another, each as soon as the production {@link StopRule} allows it. Not thread-safe. */
final class PlannedWork extends SteadyRun {

    private static final int DOWN_TIMEOUTS_MAX = 24;
    private static final int TRIES_MAX = 30;

    /** No group is upgraded while it is so new that its first command waits for its first activation. */
    private static final int NEW_TIMEOUTS = 16;

    private int drained = -1;

    PlannedWork(SimEngine engine, Deployment deployment, int hosts) {
        super(engine, deployment, hosts);
    }

    @Override
    boolean step() {
        if (engine.profile().has(Fault.UPGRADE)) {
            deployment
                    .groups()
                    .forEach(group -> engine.runUntil(
                            NEW_TIMEOUTS * group.group().electionTimeout().toNanos()));
        }
        int first = victim();
        if (random.chance(0.3)) {
            fallBehind(first);
        } else if (!restart(first, DOWN_TIMEOUTS_MAX)) {
            return false;
        }
        // The first node may still be catching up.
        restart((first + random.nextInt(1, hosts)) % hosts, 6);
        if (random.nextBoolean()) {
            deployment.drain(drained < 0 ? first : drained, drained < 0);
            drained = drained < 0 ? first : -1;
        }
        engine.runFor(random.between(3 * timeout, 8 * timeout));
        return true;
    }

    /** Cuts a node off for a while. Unlike one that has restarted, it does not report that it is catching up. */
    private void fallBehind(int host) {
        long until = engine.now() + random.between(12, DOWN_TIMEOUTS_MAX) * timeout;
        engine.trace(node(host).name() + " is cut off");
        for (int other = 0; other < hosts; other++) {
            checker.stops(other);
            if (other != host) {
                engine.network().cut(host, other, until);
                engine.network().cut(other, host, until);
            }
        }
        engine.runUntil(until);
        IntStream.range(0, hosts).forEach(checker::started);
        checker.sample();
    }

    /** Returns false if the node may not stop, as in a group of two. */
    private boolean restart(int host, int downTimeoutsMax) {
        for (int tries = 1; !isOkToStop(node(host).name()); tries++) {
            if (tries >= TRIES_MAX && !checker.allGroupsTolerateALoss()) {
                return false;
            } else if (tries == 10 * TRIES_MAX) {
                throw Invariant.LIVENESS.violatedBy(
                        "ok-to-stop never allows " + node(host).name() + " to stop.");
            }
            engine.runFor(random.nextLong(timeout));
        }
        checker.stops(host);
        deployment.shutDown(host);
        await(() -> !node(host).up(), node(host).name() + " has not shut down");
        engine.runFor(random.nextLong(downTimeoutsMax * timeout));
        start(host);
        return true;
    }

    /** The two rounds of {@code murmuration ok-to-stop}. */
    private boolean isOkToStop(String node) {
        List<NodeReport> reports = survey();
        Map<String, Long> committed =
                StopRule.committed(reports.stream().flatMap(report -> report.replicas().stream()));
        if (allows(node, reports, Map.of()) && !allows(node, reports, committed)) {
            engine.runFor(timeout);
            reports = survey();
        }
        return allows(node, reports, committed);
    }

    private static boolean allows(String node, List<NodeReport> reports, Map<String, Long> committed) {
        return StopRule.blockers(node, new StopRule.Survey(reports, 0, 0, committed), Set.of())
                .isEmpty();
    }

    private List<NodeReport> survey() {
        List<Supplier<NodeReport>> reports = IntStream.range(0, hosts)
                .mapToObj(host -> new ManagementPort(engine, deployment, host).report(false))
                .toList();
        // A Machine replies when it has applied its current entries.
        engine.runUntil(
                Math.max(engine.now() + FaultProfile.MILLI, engine.stalled().last()));
        return reports.stream().map(Supplier::get).toList();
    }
}
