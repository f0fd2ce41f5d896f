package io.murmuration.benchmarks.entities;

import static io.murmuration.benchmarks.measure.Checks.check;

import io.murmuration.benchmarks.CounterCluster;
import io.murmuration.benchmarks.CounterCluster.Setup;
import io.murmuration.benchmarks.measure.CpuTimes;
import io.murmuration.benchmarks.measure.Pairs.Sample;
import io.murmuration.benchmarks.measure.Recorder.Measured;
import io.murmuration.benchmarks.measure.ResidentMemory;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Three {@link EntityNode} members, of which n1 leads, and a client that generates the load. Not thread-safe. */
final class EntityCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int FILL_STEP = 1_000_000;

    /** The members count as idle while they use less than this share of one core, over {@link #IDLE_MILLIS}. */
    private static final double IDLE_SHARE = 0.25;

    private static final long IDLE_MILLIS = 400;

    private final CounterCluster cluster;
    private final int entities;

    /** A restart: the time from the start of the process and of the group until it has caught up, and its log. */
    record Restart(long processMillis, long groupMillis, long entries) {}

    /** A measurement on a running cluster. */
    interface Body {
        void run(EntityCluster cluster) throws Exception;
    }

    private EntityCluster(Setup members, int entities) {
        Setup setup = new Setup(3, 1, true, members.folder(), members.jvm(), members.settings());
        this.cluster = new CounterCluster(setup, 3, EntityNode.class, EntityNode.class);
        this.entities = entities;
    }

    /** Starts a cluster with this many entities, runs the body and deletes the cluster. */
    static void run(Setup members, int entities, Body body) throws Exception {
        try (EntityCluster self = new EntityCluster(members, entities)) {
            self.cluster.run(() -> {
                self.fill();
                body.run(self);
            });
        }
    }

    /** The leader writes the entities itself, which is faster than from the client. */
    private void fill() throws Exception {
        lead();
        for (int from = 0; from < entities; from += FILL_STEP) {
            number(leader(), "fill " + from + " " + Math.min(entities, from + FILL_STEP));
        }
        for (JvmNode node : cluster.nodes()) {
            long size = number(node, "size");
            check(size == entities, node.name() + " has " + size + " entities instead of " + entities + ".");
        }
        number(cluster.client(), "ready");
    }

    /** Makes n1 the leader, which a long pause may have ended. */
    void lead() throws Exception {
        number(leader(), "size");
        number(leader(), "lead n1");
    }

    private JvmNode leader() {
        return cluster.node("n1");
    }

    /** Writes random keys among the first {@code keys}. */
    Sample put(int keys, int inFlight, Duration time) throws Exception {
        CpuTimes before = CpuTimes.now(cluster.processes());
        Measured measured = CounterCluster.measured(
                cluster.client().ask("put " + keys + " " + inFlight + " " + time.toMillis()), time.plus(TIMEOUT));
        // A full log is back pressure, which lowers the throughput and is part of the result.
        check(measured.answers() > 0, "No command succeeded: " + measured.failure());
        if (measured.failures() > 0) {
            System.err.println(measured.failures() + " commands failed and are not counted: " + measured.failure());
        }
        return Sample.of(measured.answers(), before, CpuTimes.now(cluster.processes()));
    }

    /** Runs the body with waiters on the leader, one for each of the last entities. */
    <T> T withWaiters(int count, Callable<T> body) throws Exception {
        number(leader(), "park " + (entities - count) + " " + entities);
        T result = body.call();
        long parked = number(leader(), "cancel");
        check(parked == count, "Only " + parked + " of " + count + " waiters stayed parked.");
        return result;
    }

    /** Waits until followers, snapshots and compactions are done, and returns how long they were busy. */
    Sample settle() throws Exception {
        CpuTimes start = CpuTimes.now(cluster.processes());
        for (CpuTimes busyUntil = start; busyUntil.at() - start.at() < TIMEOUT.toNanos(); ) {
            TimeUnit.MILLISECONDS.sleep(IDLE_MILLIS);
            CpuTimes now = CpuTimes.now(cluster.processes());
            Sample interval = Sample.of(0, busyUntil, now);
            if (interval.cpuNanos() < IDLE_SHARE * interval.nanos()) {
                return Sample.of(0, start, busyUntil);
            }
            busyUntil = now;
        }
        throw new IllegalStateException("The nodes are still busy " + TIMEOUT.toSeconds() + " s after the load.");
    }

    /** Leaves n3 with a snapshot, and this many commands after it. */
    void prepareRestarts(int commands) throws Exception {
        number(restarted(), "size");
        number(restarted(), "snapshot");
        number(leader(), "fill 0 " + commands);
        number(restarted(), "size");
        settle();
    }

    /** Kills the follower n3, and starts it again. */
    Restart restart() throws Exception {
        lead();
        restarted().kill();
        long start = System.nanoTime();
        long groupMillis = number(restarted().start(), "ready");
        long size = number(restarted(), "size");
        long processMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        check(size == entities, "n3 restarted with " + size + " entities instead of " + entities + ".");
        return new Restart(processMillis, groupMillis, number(restarted(), "unsnapshotted"));
    }

    private JvmNode restarted() {
        return cluster.node("n3");
    }

    /** All processes, including the client. */
    List<ProcessHandle> processes() {
        return cluster.processes()
                .filter(process -> !process.equals(ProcessHandle.current()))
                .toList();
    }

    String residentMemory() {
        return ResidentMemory.of(cluster.nodes().stream().map(JvmNode::handle).toList());
    }

    private static long number(JvmNode node, String request) throws Exception {
        String answer = node.ask(request).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        check(!answer.startsWith("!"), node.name() + " failed at \"" + request + "\": " + answer);
        return Long.parseLong(answer);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
