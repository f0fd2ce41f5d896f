package io.murmuration.benchmarks.soak;

import static io.murmuration.benchmarks.measure.Checks.check;

import io.murmuration.benchmarks.measure.OpenLoop;
import io.murmuration.benchmarks.measure.Quartiles;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.DoubleStream;

/** One build's part of the {@link RestartBenchmark}: it restarts each node under load, and then refills one. */
final class RollingRestart {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final SoakCluster cluster;
    private final SoakReport report;
    private final SoakVerdict verdict = new SoakVerdict();
    private final SoakLoad load;
    private final int shards;
    private volatile boolean ended;

    /** The latencies are the 99th percentiles, and the restart's time is the median of the nodes. */
    record Result(
            long rate,
            double restartSeconds,
            double refillSeconds,
            double normalMillis,
            double rollingMillis,
            long failed) {}

    RollingRestart(SoakCluster cluster, int accounts, SoakReport report) throws Exception {
        this.cluster = cluster;
        this.report = report;
        ShardedService service = cluster.start();
        this.load = new SoakLoad(cluster, service, accounts, TIMEOUT, verdict);
        this.shards = service.definition().shards();
    }

    /** A {@code rate} of 0 stands for half of the capacity. */
    Result run(long rate, Duration period) throws Exception {
        try {
            load.createAccounts();
            load.capacity(period);
            double capacity = load.capacity(period);
            long offered = rate > 0 ? rate : (long) Math.ceil(capacity / 2);
            report.step("The capacity is %,.0f commands per second. Offering %,d.", capacity, offered);
            CompletableFuture<Void> offering = CompletableFuture.runAsync(
                    () -> OpenLoop.pace(
                            System.nanoTime(), offered, offset -> !ended, due -> load.client.offer(due, false)),
                    task -> new Thread(task, "open-loop").start());
            Result result = measure(offered, period);
            ended = true;
            cluster.await("the end of the load", offering);
            check(!verdict.hasViolation(), String.join("\n", verdict.problems()));
            return result;
        } finally {
            ended = true;
            load.client.stopRetrying();
        }
    }

    private Result measure(long rate, Duration period) throws Exception {
        pass(period);
        double normal = takeP99Millis();
        DoubleStream.Builder restarts = DoubleStream.builder();
        for (JvmNode node : cluster.nodes()) {
            node.terminate();
            node.awaitExit(TIMEOUT);
            restarts.add(restart(node));
        }
        // The last node takes its leaderships back meanwhile.
        pass(period);
        double rolling = takeP99Millis();

        JvmNode wiped = cluster.nodes().get(0);
        wiped.kill();
        SoakCluster.wipe(wiped);
        double refill = restart(wiped);
        verdict.failures().forEach(line -> report.step("%s", line));
        return new Result(
                rate, Quartiles.of(restarts.build()).median(), refill, normal, rolling, verdict.failedCommands());
    }

    private double restart(JvmNode node) throws Exception {
        SoakRestart restart = new SoakRestart(cluster, node, report);
        report.step("%s", restart.run(node.name(), shards));
        return restart.seconds();
    }

    private void pass(Duration time) throws InterruptedException {
        long start = System.nanoTime();
        cluster.until(() -> "the end of a period", () -> System.nanoTime() - start >= time.toNanos());
    }

    private double takeP99Millis() {
        return load.client.takeLatencies().getValueAtPercentile(99) / 1e3;
    }
}
