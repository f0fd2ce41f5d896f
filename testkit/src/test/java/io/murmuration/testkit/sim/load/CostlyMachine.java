package io.murmuration.testkit.sim.load;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An application whose folds and queries cost simulated time, and whose state tells which commands were applied. */
final class CostlyMachine {
    static final int KEYS = 16;
    static final Duration TIMER = Duration.ofMillis(250);

    enum Kind {
        PLAIN,
        PLAIN_WITH_DRY_RUNS,
        ENTITIES
    }

    /** The position of the last applied command in {@link #links}, or -1. */
    record Chain(int last) {}

    private record Link(Chain earlier, int id) {}

    sealed interface Change extends Command<Void> {
        int id();

        default String key() {
            return "k" + id() % KEYS;
        }
    }

    record Work(int id) implements Change {}

    /** Schedules the next one. An entity also sends a command. */
    record Tick(int id, int round) implements Change {}

    record Sent(int id) implements Change {}

    /** Schedules so many costly timers for the same moment. */
    record Wave(int id, int timers) implements Change {}

    record Lease(int id, Duration delay) implements Change {}

    record Show(String key) implements Query<Chain> {}

    /** By round: when it was first folded. */
    final Map<Integer, Long> ticks = new TreeMap<>();

    final Map<Integer, Long> sent = new TreeMap<>();

    /** Shared by all replicas, so that a state stays small and equal histories give equal states. */
    private final List<Link> links = new ArrayList<>();

    private final Map<Link, Chain> chains = new HashMap<>();
    private final BusyCluster cluster;

    CostlyMachine(BusyCluster cluster) {
        this.cluster = cluster;
    }

    StateMachine<?> build(Kind kind) {
        if (kind == Kind.ENTITIES) {
            return Entities.startingFrom(new Chain(-1), Change.class, Change::key)
                    .on(Work.class, this::work)
                    .on(
                            Tick.class,
                            (chain, tick, meta) -> tick(chain, tick, meta).emit("sent", new Sent(tick.round())))
                    .on(Wave.class, this::wave)
                    .on(Lease.class, CostlyMachine::lease)
                    .on(Sent.class, this::receive)
                    .answering(Show.class, Show::key, this::show)
                    .emitting(Sent.class)
                    .build();
        }
        StateMachine.Builder<Chain> builder = StateMachine.startingFrom(new Chain(-1))
                .on(Work.class, this::work)
                .on(Tick.class, this::tick)
                .on(Wave.class, this::wave)
                .on(Lease.class, CostlyMachine::lease)
                .on(Sent.class, this::receive)
                .answering(Show.class, this::show);
        return (kind == Kind.PLAIN ? builder : builder.rejectingOnException()).covering(Change.class);
    }

    private Applied<Chain, Void> work(Chain chain, Work work, Meta meta) {
        cluster.spend(cluster.foldNanos);
        return Applied.of(chains.computeIfAbsent(new Link(chain, work.id()), link -> {
            links.add(link);
            return new Chain(links.size() - 1);
        }));
    }

    private Applied<Chain, Void> tick(Chain chain, Tick tick, Meta meta) {
        ticks.putIfAbsent(tick.round(), cluster.now());
        return Applied.of(chain).schedule("tick", TIMER, new Tick(tick.id(), tick.round() + 1));
    }

    private Applied<Chain, Void> receive(Chain chain, Sent command, Meta meta) {
        sent.putIfAbsent(command.id(), cluster.now());
        return Applied.of(chain);
    }

    private Applied<Chain, Void> wave(Chain chain, Wave wave, Meta meta) {
        cluster.spend(cluster.foldNanos + (wave.timers() == 0 ? cluster.timerNanos : 0));
        Applied<Chain, Void> result = Applied.of(chain);
        for (int timer = 0; timer < wave.timers(); timer++) {
            result = result.schedule("wave" + timer, TIMER, new Wave(wave.id(), 0));
        }
        return result;
    }

    private static Applied<Chain, Void> lease(Chain chain, Lease lease, Meta meta) {
        return Applied.of(chain).schedule("lease", lease.delay(), new Wave(lease.id(), 0));
    }

    private Chain show(Chain chain, Show show) {
        cluster.spend(cluster.queryNanos);
        return chain;
    }

    /** The ids of the commands that have led to this state. */
    List<Integer> applied(Chain state) {
        List<Integer> ids = new ArrayList<>();
        for (Chain chain = state;
                chain.last() >= 0;
                chain = links.get(chain.last()).earlier()) {
            ids.add(links.get(chain.last()).id());
        }
        return ids;
    }
}
