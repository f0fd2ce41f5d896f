package io.murmuration.benchmarks.soak;

import static io.murmuration.benchmarks.measure.Checks.check;

import io.murmuration.benchmarks.measure.OpenLoop;
import io.murmuration.benchmarks.soak.SoakMachine.Account;
import io.murmuration.benchmarks.soak.SoakMachine.Accounts;
import io.murmuration.benchmarks.soak.SoakMachine.Kind;
import io.murmuration.machine.Page;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The steps of one {@link Soak}. All times scale with the length of the load. Not thread-safe. */
final class SoakRun {
    private static final double LOAD_SHARE = 0.7;
    private static final int SAMPLES = 720;
    private static final int REPEATED_MAX = 20_000;

    /** A command is repeated this long before its key expires, and the key must be gone this long after. */
    private static final Duration KEY_MARGIN = Duration.ofMinutes(3);

    /** A shorter load has time for only one restart. */
    private static final int LONG_RUN_SECONDS = 300;

    private final Plan plan;
    private final SoakCluster cluster;
    private final ShardedService service;
    private final SoakVerdict verdict;
    private final SoakReport report;
    private final SoakLoad loads;
    private final SoakModel model;
    private final SoakClient client;

    /** When the load ends, in nanoseconds from its start. It is open until the last fault is over. */
    private volatile long loadNanos = Long.MAX_VALUE;

    /** {@code timers} counts the permanent accounts. A {@code rate} of 0 stands for a share of the capacity. */
    record Plan(int seconds, int rate, int timers, Duration timeout, Duration keyTime) {}

    SoakRun(Plan plan, SoakCluster cluster, ShardedService service, SoakVerdict verdict, SoakReport report) {
        this.plan = plan;
        this.cluster = cluster;
        this.service = service;
        this.verdict = verdict;
        this.report = report;
        this.loads = new SoakLoad(cluster, service, plan.timers(), plan.timeout(), verdict);
        this.model = loads.model;
        this.client = loads.client;
    }

    void run() throws Exception {
        try {
            long limit = cluster.number(cluster.nodes().get(0), "limit");
            report.step("Creating %,d accounts, each with a timer.", plan.timers());
            loads.createAccounts();
            long rate = measureRate();
            // Otherwise a short run could refill the wiped node from the log alone.
            cluster.nodes().forEach(node -> cluster.number(node, "snapshot"));
            SoakMonitor monitor = new SoakMonitor(cluster.nodes(), client, verdict);
            try {
                load(rate, monitor);
                auditKeys(rate);
                audit();
                compareKeyed();
                cluster.requireRunning();
            } finally {
                report.memory(monitor.peakResident(), limit);
            }
        } finally {
            client.stopRetrying();
        }
    }

    /** If keys expire during the load, the capacity is measured while they do, because that lowers it. */
    private long measureRate() throws InterruptedException {
        Duration time = Duration.ofMillis(Math.min(60_000, plan.seconds() * 100L));
        report.step("Warming up, and measuring the capacity.");
        loads.capacity(time);
        double capacity = loads.capacity(time);
        if (plan.rate() == 0 && plan.seconds() > plan.keyTime().toSeconds()) {
            report.step(
                    "The capacity is %,.0f at first. Adding keys for %,d s, until they expire.",
                    capacity, plan.keyTime().toSeconds());
            loads.addKeys(shareOf(capacity), plan.keyTime());
            capacity = loads.capacity(time);
        }
        long rate = plan.rate() > 0 ? plan.rate() : shareOf(capacity);
        report.step(
                "The capacity is %,.0f commands per second with %,d in flight and %,d keys. Offering %,d.",
                capacity, SoakLoad.IN_FLIGHT, cluster.number(cluster.nodes().get(0), "keys"), rate);
        return rate;
    }

    private static long shareOf(double capacity) {
        return (long) Math.ceil(LOAD_SHARE * capacity);
    }

    private void load(long rate, SoakMonitor monitor) throws Exception {
        try (monitor) {
            monitor.sampleEvery(Math.max(1, plan.seconds() / SAMPLES));
            CompletableFuture<Void> load =
                    CompletableFuture.runAsync(() -> offer(rate), task -> new Thread(task, "open-loop").start());
            injectFaults(monitor);
            double end = Math.max(plan.seconds(), monitor.second());
            loadNanos = (long) (end * 1e9);
            waitUntil(end, monitor);
            cluster.await("the end of the load", load);
            cluster.until(() -> "the outcomes of all commands", client::isSettled);
            report.step(
                    "The load has ended after %,.0f s. Latency: p50 %,.0f ms, p99 %,.0f ms, maximum %,.0f ms.",
                    end, monitor.latencyMillis(50), monitor.latencyMillis(99), monitor.latencyMillis(100));
            report.cpu(monitor.samples(), end);
        } finally {
            loadNanos = 0;
            report.plot(monitor.samples(), rate);
            verdict.failures().forEach(line -> report.step("%s", line));
        }
    }

    private void offer(long rate) {
        long early = rate * earlySeconds();
        long earlyStride = Math.max(10, early / REPEATED_MAX);
        long lateStride = Math.max(100, rate * plan.seconds() / REPEATED_MAX);
        long repeatAfter = plan.keyTime().minus(KEY_MARGIN).toNanos();
        AtomicLong offered = new AtomicLong();
        OpenLoop.pace(System.nanoTime(), rate, offset -> offset < loadNanos, due -> {
            long number = offered.getAndIncrement();
            client.offer(due, number % (number < early ? earlyStride : lateStride) == 0);
            client.repeatDueBefore(System.nanoTime() - repeatAfter);
        });
    }

    private int earlySeconds() {
        return Math.min(60, plan.seconds() / 6);
    }

    /** In a long run, the faults avoid the second and the last sixth of the load, whose CPU times are compared. */
    private void injectFaults(SoakMonitor monitor) throws Exception {
        waitUntil(0.05 * plan.seconds(), monitor);
        if (plan.seconds() >= LONG_RUN_SECONDS) {
            JvmNode restarted = busiestLeader();
            fault("kill " + restarted.name(), monitor, () -> {
                restarted.kill();
                report.step("Killed %s.", restarted.name());
                restart("Restart and catch-up", restarted);
                report.step("%s has restarted and caught up.", restarted.name());
            });
            waitUntil(0.4 * plan.seconds(), monitor);
        }

        JvmNode wiped = busiestLeader();
        fault("kill and refill " + wiped.name(), monitor, () -> {
            wiped.kill();
            SoakCluster.wipe(wiped);
            report.step("Killed %s, and deleted its data.", wiped.name());
            restart("Restart and refill", wiped);
            report.step("%s is refilled, and votes in all shards.", wiped.name());
        });

        waitUntil(0.7 * plan.seconds(), monitor);
        fault("backup", monitor, () -> {
            report.step("Taking a backup.");
            report.step("The backup has %,d bytes.", cluster.backUp());
        });
    }

    private void restart(String name, JvmNode node) throws Exception {
        report.figure(new SoakRestart(cluster, node, report)
                .run(name, service.definition().shards()));
    }

    private JvmNode busiestLeader() throws InterruptedException {
        Map<JvmNode, Long> led = new LinkedHashMap<>();
        cluster.until(() -> "a leader", () -> {
            cluster.nodes().forEach(node -> led.put(node, cluster.number(node, "leaders")));
            return Collections.max(led.values()) > 0;
        });
        Map.Entry<JvmNode, Long> most = Collections.max(led.entrySet(), Map.Entry.comparingByValue());
        report.step("%s leads %d of the shards.", most.getKey().name(), most.getValue());
        return most.getKey();
    }

    private void fault(String name, SoakMonitor monitor, JvmCluster.Body body) throws Exception {
        double start = monitor.second();
        monitor.readProcesses();
        try {
            body.run();
        } finally {
            report.fault(new SoakChart.Span(name, start, monitor.second()));
        }
    }

    private void waitUntil(double second, SoakMonitor monitor) throws InterruptedException {
        for (int minute = (int) monitor.second() / 60; monitor.second() < second; cluster.pause()) {
            if (monitor.second() >= 60 * (minute + 1)) {
                report.progress(++minute, monitor.samples());
            }
        }
    }

    private void auditKeys(long rate) throws InterruptedException {
        List<SoakClient.Acknowledged> left = client.kept();
        loads.sendAll("the repeats of commands", left.size(), number -> client.repeat(left.get(number)));
        check(client.repeated() > 0, "None of the commands to repeat has succeeded.");
        report.step("Repeated %,d commands with their keys.", client.repeated());

        long seconds = plan.keyTime().plus(KEY_MARGIN).toSeconds();
        long keys = cluster.number(cluster.nodes().get(0), "keys");
        if (plan.seconds() >= seconds && keys > rate * seconds) {
            verdict.violated("Keys did not expire", keys + " are left, more than were sent in " + seconds + " s.");
        }
    }

    private void audit() throws Exception {
        // The number of timers might never match.
        check(!verdict.hasViolation(), "The audit was skipped, because a check has already failed.");
        long accounts = model.accounts();
        for (JvmNode node : cluster.nodes()) {
            cluster.awaitCaughtUp(node);
            cluster.awaitAnswer(node, "timers", accounts);
        }
        JvmNode first = cluster.nodes().get(0);
        report.step(
                "Each node has the expected %,d pending timers. The shards retain %,d keys.",
                accounts, cluster.number(first, "keys"));

        model.compare(Stream.iterate(
                        Optional.of(page(Optional.empty())),
                        Optional::isPresent,
                        last -> last.flatMap(Page::next).map(next -> page(Optional.of(next))))
                .flatMap(page -> page.orElseThrow().entries().stream())
                .iterator());
        report.step(
                "Compared %,d accounts with the model, after %,d deletions and %,d timers that were due.",
                accounts, model.appliedOf(Kind.DELETE), model.appliedOf(Kind.REMIND));

        for (int shard = 0; shard < service.definition().shards(); shard++) {
            long members = cluster.number(first, "verify " + shard);
            check(members == cluster.nodes().size(), "Shard " + shard + " has " + members + " members.");
        }
        report.step("All nodes, including the refilled one, have the same state in every shard.");
        cluster.checkBackup();
        report.step("The backup is intact.");
    }

    private Page<Account> page(Optional<String> next) {
        return cluster.await("a page of accounts", service.query(new Accounts(next), Duration.ofMinutes(1)));
    }

    /** Runs last, when the tables hold the most keys. The order flips each round, so that drift cancels out. */
    private void compareKeyed() {
        Duration window = Duration.ofMillis(Math.min(10_000, plan.seconds() * 10L));
        int rounds = plan.seconds() < LONG_RUN_SECONDS ? 2 : 6;
        double keyed = 0;
        double unkeyed = 0;
        for (int turn = 0; turn < 2 * rounds; turn++) {
            if (turn % 4 == 0 || turn % 4 == 3) {
                keyed +=
                        loads.closedLoop(window, () -> service.ask(model.newKey(), model.annotation(), plan.timeout()));
            } else {
                unkeyed += loads.closedLoop(window, () -> service.ask(model.annotation(), plan.timeout()));
            }
        }
        report.keyed(keyed / rounds, unkeyed / rounds);
    }
}
