package io.murmuration.testkit.sim.flow;

import static io.murmuration.testkit.sim.flow.FlowProfile.T;

import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.engine.RunCounts;
import io.murmuration.testkit.sim.engine.RunTotals;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.List;

/** Offers a load that fits, disturbs the group, waits until it is idle, and offers that load again. Not thread-safe. */
final class PassingPeakRun {
    private static final long VOLUME_BYTES = 64L << 30;

    /** A node learns of free space or memory from a periodic report. */
    private static final long NOTICE_NANOS = 2 * T;

    private enum Peak {
        LARGER_BURST,
        HUGE_BURST,
        /** It is served, but keeps the sent commands waiting for a long time. */
        PATIENT_BURST,
        LASTING_OVERLOAD,
        SLOW_COMMAND,
        FAILOVER,
        PAUSE,
        FULL_DISK,
        SCARCE_MEMORY
    }

    private final Peak peak;
    private final FlowProfile profile;
    private final SimRandom random;
    private final boolean bursts;
    private final OpenLoad usual;

    PassingPeakRun(long seed) {
        this.peak = Peak.values()[Math.floorMod(seed, Peak.values().length)];
        this.random = SimRandom.named(seed, "passing peak");
        this.profile = FlowProfile.draw(seed, Peak.values().length, false);
        this.bursts = random.chance(0.75) || peak == Peak.PATIENT_BURST;
        double share = 0.55 + random.nextDouble() / 5;
        int spread = random.nextInt(1, 4);
        this.usual = bursts
                ? OpenLoad.burst(
                        profile, share, random.between(peak == Peak.PATIENT_BURST ? 16 * T : 8 * T, 24 * T), spread)
                : OpenLoad.steady(profile, share + 0.1, 20 * T, random.between(3 * T, 10 * T), spread);
    }

    RunTotals run(Trace trace, RunCounts counts) {
        FlowCluster cluster = new FlowCluster(profile, trace);
        try {
            return run(cluster, counts);
        } catch (Violation violation) {
            throw cluster.engine.report(violation, peak + " in " + profile + " under " + usual);
        }
    }

    private RunTotals run(FlowCluster cluster, RunCounts counts) {
        if (peak == Peak.FULL_DISK) {
            cluster.nodes().forEach(node -> node.host().volume().resize(VOLUME_BYTES));
        }
        cluster.begin();
        SimNode leader = cluster.leader();
        List<SimNode> callers = cluster.nodes().stream()
                .filter(node -> peak != Peak.FAILOVER || node != leader)
                .limit(random.nextInt(1, profile.nodes() + 1))
                .toList();
        OpenLoad.Tally before = usual.run(cluster, callers);
        if (!before.isServed()) {
            throw Invariant.EXERCISED.violatedBy("The load did not fit before the peak: " + before + ".");
        }
        drain(cluster);
        OpenLoad.Tally during = disturb(cluster, leader, callers);
        OpenLoad.Tally after = before;
        for (int round = 1; round <= 2; round++) {
            drain(cluster);
            after = usual.run(cluster, callers);
            if (!after.isServed()) {
                throw Invariant.NO_LASTING_REFUSAL.violatedBy(
                        "Load " + round + " after the peak had " + after + ". The peak had " + during + ".");
            }
        }
        counts.addIf(true, profile.shape());
        counts.addIf(bursts, "repeated bursts");
        counts.addIf(true, peak);
        if (peak != Peak.PATIENT_BURST) {
            counts.addIf(!during.isServed(), peak + " with failed calls");
        }
        return cluster.totals(after);
    }

    /** Commands whose callers have given up may still be queued, so one idle moment is not enough. */
    private static void drain(FlowCluster cluster) {
        for (int moment = 0; moment < 2; moment++) {
            cluster.engine.runFor(T / 4);
            cluster.await(cluster::isIdle, "The group is not idle");
        }
    }

    private OpenLoad.Tally disturb(FlowCluster cluster, SimNode leader, List<SimNode> callers) {
        cluster.engine.trace("the peak begins: " + peak);
        long timeout = usual.timeout();
        long lasting = random.between(3 * T, 12 * T);
        OpenLoad meanwhile =
                OpenLoad.steady(profile, 0.9, lasting + 4 * T, random.between(2 * T, Math.min(timeout, lasting)), 2);
        OpenLoad load = switch (peak) {
            case LARGER_BURST -> OpenLoad.burst(profile, 1 + random.nextDouble() / 5, timeout, 1);
            case HUGE_BURST -> OpenLoad.burst(profile, random.nextInt(3, 7), timeout, usual.spread());
            case PATIENT_BURST -> OpenLoad.burst(profile, 0.25 + random.nextDouble() / 8, 120 * T, 2);
            case LASTING_OVERLOAD ->
                OpenLoad.steady(profile, random.nextInt(2, 5), 2 * timeout, timeout, usual.spread());
            case SLOW_COMMAND -> {
                Chores.Work slow = new Chores.Work(cluster.keys.get(0), lasting / 2);
                var _ = cluster.client(callers.get(0)).ask(slow, Duration.ofNanos(lasting));
                yield meanwhile;
            }
            case FAILOVER -> {
                cluster.engine.later(T, "", () -> cluster.kill(leader));
                cluster.engine.later(T + lasting, "", () -> cluster.start(leader));
                yield OpenLoad.steady(profile, 1.5, meanwhile.nanos(), meanwhile.timeout(), 2);
            }
            case PAUSE -> {
                cluster.engine.later(
                        T,
                        "",
                        () -> cluster.nodes().stream()
                                .filter(node -> node == leader || random.nextBoolean())
                                .forEach(node -> cluster.engine.pause(node, lasting)));
                yield meanwhile;
            }
            case FULL_DISK -> {
                leave(cluster, random.between(100, 500) << 20);
                cluster.engine.later(meanwhile.nanos() - NOTICE_NANOS, "", () -> leave(cluster, VOLUME_BYTES));
                yield meanwhile;
            }
            case SCARCE_MEMORY -> {
                cluster.limitHeap(profile.weight() * random.between(2, 30));
                cluster.engine.later(meanwhile.nanos() - NOTICE_NANOS, "", () -> cluster.limitHeap(Long.MAX_VALUE));
                yield meanwhile;
            }
        };
        // One node's send window would keep most of a patient burst out of the leader's queue.
        return load.run(cluster, peak == Peak.PATIENT_BURST ? cluster.nodes() : callers);
    }

    private static void leave(FlowCluster cluster, long bytes) {
        for (SimNode node : cluster.nodes()) {
            node.host().volume().leave(bytes);
            node.host().volume().measure();
        }
    }
}
