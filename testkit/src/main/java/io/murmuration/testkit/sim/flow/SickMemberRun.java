package io.murmuration.testkit.sim.flow;

import static io.murmuration.testkit.sim.flow.FlowProfile.T;

import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.engine.RunCounts;
import io.murmuration.testkit.sim.engine.RunTotals;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.StalledActors;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Runs a seed twice: with members that fall sick, and with those members stopped at that moment. The two runs are
 * identical until then, and get the same calls afterwards. Not thread-safe.
 */
final class SickMemberRun {
    private static final double SHARE_MIN = 0.9;

    /** Detecting a stall takes about 10 T, also whenever the node is tried again. That must not decide the ratio. */
    private static final long STALL_NANOS = 400 * T;

    /** A slow leader is tried for more than 20 T. */
    private static final long SLOW_LEADER_NANOS = 600 * T;

    private static final long SLOW_NANOS = 120 * T;

    /** In every other stretch of this many seeds, it is the leader that is slow, from its first caller on. */
    private static final int STRETCH_SEEDS = 48;

    private enum Sickness {
        SLOW_LINK,
        SLOW_DISK,
        SLOW_FOLD,
        /** The follower is down until the log that it needs is gone, and returns over slow links. */
        SLOW_REFILL,
        STALLED_DISK,
        STALLED_FOLD;

        boolean stalls() {
            return this == STALLED_DISK || this == STALLED_FOLD;
        }
    }

    private record Outcome(FlowCluster cluster, List<SimNode> sick, OpenLoad.Tally calls) {}

    private final Sickness sickness;
    private final boolean slowLeader;
    private final boolean hitsLeader;
    private final FlowProfile profile;
    private final SimRandom random;
    private final double share;
    private final OpenLoad load;
    private final int minority;

    SickMemberRun(long seed) {
        this.sickness = Sickness.values()[Math.floorMod(seed, Sickness.values().length)];
        this.slowLeader =
                Math.floorMod(seed / STRETCH_SEEDS, 2) == 1 && !sickness.stalls() && sickness != Sickness.SLOW_REFILL;
        this.hitsLeader = slowLeader || sickness.stalls();
        this.profile = FlowProfile.draw(seed, Sickness.values().length, hitsLeader);
        this.random = SimRandom.named(seed, "sick member");
        this.share = random.pick(List.of(0.5, 0.85, 0.9, 1.1)) + random.nextDouble() / 10;
        this.load = OpenLoad.steady(
                profile,
                share,
                slowLeader ? SLOW_LEADER_NANOS : hitsLeader ? STALL_NANOS : SLOW_NANOS,
                random.between(2 * T, 8 * T),
                random.nextInt(2, 5));
        this.minority = random.nextInt(profile.nodes() / 2) + 1;
    }

    RunTotals run(Trace trace, RunCounts counts) {
        Outcome stopped = run(trace, FlowCluster::kill);
        Outcome sick = run(trace, this::sicken);
        boolean refilled = sick.sick().stream().anyMatch(sick.cluster().loaded::hasRefilled);
        String both = "Sick: " + sick.calls() + ". Stopped: " + stopped.calls() + ".";
        if (IntStream.range(0, profile.loadedGroups())
                .anyMatch(group ->
                        sick.calls().answeredByGroup[group] < SHARE_MIN * stopped.calls().answeredByGroup[group])) {
            throw reported(sick.cluster(), Invariant.NO_WORSE_THAN_STOPPED.violatedBy(both));
        }
        if (stopped.calls().answered < 0.75 * load.commands() / Math.max(1, share)) {
            throw reported(sick.cluster(), Invariant.EXERCISED.violatedBy("The reference is too low. " + both));
        }
        if (sickness == Sickness.SLOW_REFILL && !refilled) {
            throw reported(sick.cluster(), Invariant.EXERCISED.violatedBy("No refill has begun."));
        }
        counts.addIf(true, sickness);
        counts.addIf(true, profile.shape());
        if (slowLeader) {
            counts.addIf(true, sickness + " of a leader");
        }
        counts.addIf(refilled, "refills");
        counts.addIf(share >= 0.9, "loads near the capacity");
        counts.addIf(profile.prefersFirst() && sick.sick().get(0).number() == 0, "stalls of a preferred leader");
        counts.addIf(hitsLeader && profile.shards() > 0, "stalls under a balancer");
        return sick.cluster().totals(sick.calls());
    }

    private Outcome run(Trace trace, BiConsumer<FlowCluster, SimNode> fault) {
        FlowCluster cluster = new FlowCluster(profile, trace);
        try {
            cluster.begin();
            if (!slowLeader) {
                OpenLoad.steady(profile, 0.5, 10 * T, 10 * T, 1).run(cluster, cluster.nodes());
            }
            List<SimNode> sick = hitsLeader
                    ? List.of(cluster.leader())
                    : cluster.followers().stream().limit(minority).toList();
            sick.forEach(node -> fault.accept(cluster, node));
            List<SimNode> healthy = cluster.nodes().stream()
                    .filter(node -> !sick.contains(node))
                    .toList();
            return new Outcome(cluster, sick, load.run(cluster, healthy));
        } catch (Violation violation) {
            throw reported(cluster, violation);
        }
    }

    private void sicken(FlowCluster cluster, SimNode node) {
        cluster.engine.trace(node.name() + " falls sick: " + sickness);
        switch (sickness) {
            case SLOW_LINK -> slowLinks(cluster, node);
            case SLOW_DISK -> cluster.engine.disks().slow(node, StalledActors.FOR_EVER);
            case SLOW_FOLD -> {
                long percent = (long) (110 * profile.foldsPerCommand() * StrictMath.pow(6, random.nextDouble()));
                cluster.slowFolds(node, nanos -> nanos * percent / 100);
                if (profile.hasEntities() && !slowLeader) {
                    // Such a follower folds nothing, so it is slow to apply the results instead.
                    stall(cluster.engine, node, ActorKind.MACHINE, random.between(T, 3 * T), T / 100);
                }
            }
            case SLOW_REFILL -> {
                long last = Objects.requireNonNull(node.log()).last().index();
                cluster.kill(node);
                slowLinks(cluster, node);
                returnOnceCompacted(cluster, node, last);
            }
            case STALLED_DISK -> {
                long lasting = random.chance(0.25) ? StalledActors.FOR_EVER : random.between(8 * T, 20 * T);
                stall(cluster.engine, node, ActorKind.STORE, lasting, random.between(4 * T, 10 * T));
            }
            case STALLED_FOLD -> {
                long lasting = random.between(5 * T, 12 * T) / (random.chance(0.3) ? 4 : 1);
                cluster.slowFolds(node, nanos -> nanos < profile.foldNanos() / 2 ? nanos : lasting);
            }
        }
    }

    /** The links carry from a tenth to nine tenths of what the callers write. */
    private void slowLinks(FlowCluster cluster, SimNode node) {
        double written = Math.min(1, share) * profile.weight() * T / profile.foldNanos();
        long bytes = (long) (written / 10 * StrictMath.pow(9, random.nextDouble()));
        for (int other = 0; other < profile.nodes(); other++) {
            cluster.engine.network().slow(node.number(), other, bytes);
            cluster.engine.network().slow(other, node.number(), bytes);
        }
    }

    private static void stall(SimEngine engine, SimNode node, ActorKind actor, long lasting, long between) {
        engine.stalled().begin(node, actor, engine.now(), engine.now() + lasting);
        engine.later(lasting + between, "", () -> stall(engine, node, actor, lasting, between));
    }

    private static void returnOnceCompacted(FlowCluster cluster, SimNode node, long last) {
        cluster.engine.later(T, "", () -> {
            if (cluster.nodes().stream()
                    .map(SimNode::log)
                    .allMatch(log -> log == null || log.base().index() > last + 1)) {
                cluster.start(node);
            } else {
                returnOnceCompacted(cluster, node, last);
            }
        });
    }

    private Violation reported(FlowCluster cluster, Violation violation) {
        return cluster.engine.report(
                violation, sickness + (slowLeader ? " of the leader" : "") + " in " + profile + " under " + load);
    }
}
