package io.murmuration.benchmarks.features;

import static io.murmuration.benchmarks.measure.Checks.check;

import io.murmuration.benchmarks.CounterCluster;
import io.murmuration.benchmarks.measure.Checks;
import io.murmuration.benchmarks.measure.CpuTimes;
import io.murmuration.benchmarks.measure.Pairs.Sample;
import io.murmuration.benchmarks.measure.Recorder.Measured;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Sends requests to running {@link FeatureNode}s and checks the results. The first node leads and generates load. */
final class FeatureCluster {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int SLICE_MILLIS = 500;
    private static final int IDS_PER_COMMAND = 1_000;

    private final CounterCluster cluster;
    private final JvmNode leader;

    /** A closed loop. {@code ids} is the number of timer keys that it chooses from. */
    record Load(String verb, String group, int open, int ids) {}

    FeatureCluster(CounterCluster cluster) {
        this.cluster = cluster;
        this.leader = cluster.nodes().get(0);
    }

    long number(String request) throws Exception {
        return Checks.number(leader, request);
    }

    /** Returns every node's answer, the leader's first. */
    List<Long> numbers(String request) throws Exception {
        List<Long> all = new ArrayList<>();
        for (JvmNode node : cluster.nodes()) {
            all.add(Checks.number(node, request));
        }
        return all;
    }

    Measured measured(String request) throws Exception {
        Measured measured = CounterCluster.measured(leader.ask(request), TIMEOUT);
        check(
                measured.failures() == 0,
                measured.failures() + " failures in \"" + request + "\": " + measured.failure());
        return measured;
    }

    /** Measures one short window. */
    Sample slice(Load load) throws Exception {
        return window(load, () -> true);
    }

    /** Measures until every node has stored its next snapshot. Repeated windows each hold one snapshot per node. */
    Sample cycle(Load load) throws Exception {
        List<Long> before = numbers("snapshot " + load.group());
        return window(load, () -> {
            List<Long> now = numbers("snapshot " + load.group());
            return IntStream.range(0, now.size()).allMatch(node -> now.get(node) > before.get(node));
        });
    }

    private Sample window(Load load, Callable<Boolean> done) throws Exception {
        String group = load.group();
        number("lead " + group);
        long count = number("count " + group);
        long answers = 0;
        CpuTimes before = CpuTimes.now(cluster.processes());
        do {
            check(System.nanoTime() - before.at() < TIMEOUT.toNanos(), "Group " + group + " takes no snapshot.");
            answers += measured(load.verb() + " " + group + " " + load.open() + " " + SLICE_MILLIS + " " + load.ids())
                    .answers();
        } while (!done.call());
        Sample sample = Sample.of(answers, before, CpuTimes.now(cluster.processes()));
        long applied = number("count " + group) - count;
        check(applied == answers, "Group " + group + " applied " + applied + " commands and answered " + answers + ".");
        check(number("lead " + group) == 0, "Group " + group + " changed its leader during a window.");
        return sample;
    }

    /** Schedules three quarters of the ids, one to two days ahead, or cancels them all. Takes little log. */
    void inBulk(String verb, String group, int ids) throws Exception {
        number("lead " + group);
        String delay = " " + FeatureMachine.DAY_MILLIS;
        for (int from = 0; from < ids; from += IDS_PER_COMMAND) {
            number(verb + " " + group + " " + from + " " + Math.min(ids, from + IDS_PER_COMMAND) + delay + delay);
        }
    }

    /** Waits until the metrics of every node show this many pending timers. */
    void awaitPending(String group, long timers, double tolerance) throws Exception {
        long start = System.nanoTime();
        List<Long> pending = numbers("pending " + group);
        while (pending.stream().anyMatch(count -> Math.abs(count - timers) > tolerance)) {
            check(
                    System.nanoTime() - start < TimeUnit.SECONDS.toNanos(30),
                    "Group " + group + " has " + pending + " pending timers instead of " + timers + ".");
            TimeUnit.MILLISECONDS.sleep(100);
            pending = numbers("pending " + group);
        }
    }

    /** Waits until the group has applied this many commands. */
    void awaitCount(String group, long count) throws Exception {
        for (int tries = 0; number("count " + group) != count; tries++) {
            check(tries < 300, "Group " + group + " has not applied exactly " + count + " commands.");
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }
}
