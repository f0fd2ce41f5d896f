package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static io.murmuration.bootstrap.MetricsNodes.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.machine.Query;
import io.murmuration.persistence.StallingDisk;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The metrics of a single node. */
@Tag("extended")
final class MetricsTest {
    private record Unknown() implements Query<Long> {}

    @TempDir
    private Path folder;

    private MetricsNodes nodes;

    @BeforeEach
    void createNodes() {
        nodes = new MetricsNodes(folder);
    }

    @AfterEach
    void closeNodes() {
        StallingDisk.stall(false);
        nodes.close();
    }

    @Test
    void countsEveryRequestOnceByItsOutcome() {
        Murmuration node = nodes.start(1, "n1", "-Dmurmuration.command-bytes-max=1000");
        Replica<Long> replica = node.start(nodes.group("a"));
        long began = System.nanoTime();

        IntStream.range(0, 20).forEach(i -> add(replica));
        fails(replica.ask(new MetricsNodes.Rejected("")));
        fails(replica.ask(new MetricsNodes.Rejected("x".repeat(2_000))));
        fails(replica.ask(new LocalNodes.Add(1)));
        result(replica.read(sum -> sum));
        result(replica.query(new MetricsNodes.Sum()));
        fails(replica.read(sum -> List.of().get(0)));
        fails(replica.query(new Unknown()));
        result(replica.readLocal(sum -> sum));
        double seconds = (System.nanoTime() - began) / 1e9;
        long index = result(replica.status()).commit();
        result(node.stop("a"));
        fails(replica.ask(new MetricsNodes.Add(1)));

        Scrape scrape = nodes.scrape(1);
        assertThat(outcomes(scrape, "asks_total"))
                .containsExactly("closed=1", "ok=20", "rejected=1", "too_large=1", "unsupported=1");
        assertThat(outcomes(scrape, "reads_total consistency=linearizable"))
                .containsExactly("failed=1", "ok=2", "unsupported=1");
        assertThat(outcomes(scrape, "reads_total consistency=local")).containsExactly("ok=1");
        assertThat(scrape.value("ask_duration_seconds_count node=n1")).isEqualTo(21);
        assertThat(scrape.value("ask_duration_seconds_sum")).isStrictlyBetween(0.0, seconds);
        assertThat(scrape.value("read_duration_seconds_count consistency=linearizable"))
                .isEqualTo(3);
        assertThat(scrape.whole("entries_committed_total")).isEqualTo(index);
        assertThat(scrape.whole("entries_applied_total")).isEqualTo(index);
        assertThat(scrape.value("elections_total")).isEqualTo(1);
        assertThat(scrape.value("leader_changes_total")).isZero();
        assertThat(scrape.value("fsync_duration_seconds_count")).isGreaterThanOrEqualTo(21);
        assertThat(scrape.value("journal_write_duration_seconds_count")).isGreaterThanOrEqualTo(21);
        assertThat(scrape.select("* group=a")).isEmpty();
    }

    @Test
    void reportsSnapshotsAndTheirAgeAcrossARestartOfTheNode() throws IOException {
        Replica<Long> replica = nodes.start(1, "n1").start(nodes.group("a"));
        add(replica);
        assertThat(nodes.scrape(1).select("snapshot_age_seconds")).isEmpty();
        long before = System.currentTimeMillis();

        replica.admin().requestSnapshot();
        long index = result(replica.status()).applied();
        Scrape taken = nodes.await(1, "snapshot_index group=a", index);
        long after = System.currentTimeMillis();
        assertThat(taken.value("snapshots_total result=taken")).isEqualTo(1);
        nodes.await(1, "disk_used_bytes store=snapshots", bytesIn("snapshots"));
        assertThat(taken.whole("disk_used_bytes store=journal")).isEqualTo(bytesIn("journal"));
        assertThat(taken.whole("disk_capacity_bytes")).isEqualTo(folder.toFile().getTotalSpace());
        assertThat(taken.value("disk_free_bytes")).isStrictlyBetween(0.0, taken.value("disk_capacity_bytes"));

        nodes.stop(1);
        Replica<Long> restarted = nodes.start(1, "n1").start(nodes.group("a"));
        add(restarted);
        double ageMin = (System.currentTimeMillis() - after) / 1e3;
        Scrape scrape = nodes.await(1, "role group=a role=leader", 1);
        assertThat(scrape.value("snapshot_age_seconds group=a"))
                .isBetween(ageMin, (System.currentTimeMillis() - before) / 1e3);
        assertThat(scrape.sum("snapshots_total")).isZero();
    }

    @Test
    void reportsTheBackupOfAReplicaWithoutOtherSeries() {
        Replica<Long> replica =
                nodes.start(1, "n1", "-Dmurmuration.metrics.groups-max=0").start(nodes.group("a"));
        add(replica);

        replica.admin().backupStored(Instant.now().minusSeconds(3_600));

        Scrape scrape = nodes.await(
                1,
                sampled ->
                        assertThat(sampled.value("backup_age_seconds group=a")).isBetween(3_600.0, 3_700.0));
        assertThat(scrape.select("* group=a")).hasSize(1);
    }

    @Test
    void reportsAFailedSnapshotAndAFailedReplica() {
        Replica<Long> replica =
                nodes.start(1, "n1", "-Dmurmuration.snapshot-bytes-max=1").start(nodes.group("a"));
        add(replica);

        replica.admin().requestSnapshot();
        Scrape scrape = nodes.await(1, "findings group=a kind=snapshot_failed", 1);
        assertThat(scrape.value("snapshots_total result=failed")).isEqualTo(1);
        assertThat(scrape.value("snapshots_total result=taken")).isZero();

        fails(replica.ask(new MetricsNodes.Crash(), Duration.ofSeconds(1)));
        scrape = nodes.await(1, "role group=a role=stopped", 1);
        assertThat(scrape.value("replica_failures_total")).isPositive();
        assertThat(scrape.value("replicas_with_finding kind=replica_down")).isEqualTo(1);
        assertThat(scrape.value("has_leader group=a")).isZero();
        assertThat(scrape.select("commit_index")).isEmpty();
    }

    @Test
    void answersWhileAFoldAndTheDiskHang() {
        StallingDisk.install();
        Murmuration node = nodes.start(1, "n1", "-Dmurmuration.metrics.groups-max=1");
        Replica<Long> healthy = node.start(nodes.group("a"));
        Replica<Long> hanging = node.start(nodes.group("b"));
        add(healthy);
        add(hanging);
        assertThat(nodes.await(1, "replicas role=leader", 2).labels("role", "group"))
                .containsExactly("a");

        var hang = hanging.ask(new MetricsNodes.Hang(), LONG);
        Scrape scrape = nodes.await(1, "findings group=b kind=stalled", 1);
        assertThat(scrape.select("* group=a")).isEmpty();
        assertThat(scrape.value("replicas_omitted")).isEqualTo(1);
        assertThat(scrape.select("applied_index")).isEmpty();
        assertThat(scrape.value("pending_commands")).isEqualTo(1);

        StallingDisk.stall(true);
        var first = healthy.ask(new MetricsNodes.Add(1), LONG);
        nodes.await(1, "replicas_with_finding kind=stalled", 2);
        var second = hanging.ask(new MetricsNodes.Add(1), LONG);
        nodes.await(
                1,
                queued -> assertThat(queued.value("queue_bytes queue=journal")).isPositive());
        assertThat(nodes.scrape(1).value("queue_bytes queue=gateway")).isPositive();

        StallingDisk.stall(false);
        nodes.release();
        List.of(hang, first, second).forEach(LocalNodes::result);
        scrape = nodes.await(
                1,
                drained -> assertThat(drained.sum("queue_bytes")
                                + drained.sum("findings")
                                - drained.sum("findings kind=cpu_starved"))
                        .isZero());
        assertThat(scrape.value("fsync_duration_seconds_bucket le=1.0"))
                .isLessThan(scrape.value("fsync_duration_seconds_count"));
    }

    @Test
    void exportsToRegistriesThatAreBoundBeforeOrAfterTheStart() {
        nodes.start(1, "n1", "-Dmurmuration.bootstrap.management=off");
        ActorSystem<?> system = nodes.system(1);
        MeterRegistry registry = new SimpleMeterRegistry();
        registry.config().commonTags("application", "shop");
        // sample bind begins
        Murmuration.get(system).metrics().bindTo(registry);
        // sample bind ends
        Murmuration node = Murmuration.get(system);
        node.metrics().bindTo(registry);
        node.metrics().bindTo(refusingGauges());
        Replica<Long> replica = node.start(nodes.group("a"));
        add(replica);
        MeterRegistry late = new SimpleMeterRegistry();
        node.metrics().bindTo(late);
        add(replica);

        assertThat(registry.get("murmuration.ask.duration").timer().count()).isEqualTo(2);
        assertThat(late.get("murmuration.ask.duration").timer().count()).isEqualTo(1);
        for (MeterRegistry each : List.of(registry, late)) {
            assertThat(each.get("murmuration.asks")
                            .tag("outcome", "ok")
                            .functionCounter()
                            .count())
                    .isEqualTo(2);
            long index = result(replica.status()).applied();
            Awaitility.await()
                    .atMost(LONG)
                    .ignoreExceptions()
                    .until(() -> each.get("murmuration.applied.index").gauge().value() == (double) index);
        }
        result(node.stop("a"));
        Awaitility.await()
                .atMost(LONG)
                .until(() -> registry.find("murmuration.term").gauge() == null);
        nodes.stop(1);
        Awaitility.await()
                .atMost(LONG)
                .until(() -> registry.getMeters().isEmpty() && late.getMeters().isEmpty());
    }

    @Test
    void exportsTheJvmOnlyAtItsOwnPortAndStopsListeningWithTheNode() {
        MeterRegistry applications = new SimpleMeterRegistry();
        nodes.start(1, "n1").metrics().bindTo(applications);
        nodes.scrape(1);

        List<String> series = nodes.scrape(1).text().lines().toList();
        for (String name : List.of(
                "jvm_memory_used_bytes",
                "jvm_gc_memory_allocated_bytes_total",
                "jvm_threads_live_threads",
                "process_cpu_usage",
                "process_files_open_files",
                "process_start_time_seconds")) {
            assertThat(series).as(name).anyMatch(line -> line.matches(name + "\\{.*node=\"n1\".*"));
        }
        if (OS.LINUX.isCurrentOs()) {
            assertThat(series)
                    .filteredOn(line -> line.startsWith("process_resident_memory_bytes{"))
                    .singleElement()
                    .matches(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))) > 50e6);
        }
        assertThat(applications.getMeters())
                .isNotEmpty()
                .allMatch(meter -> meter.getId().getName().startsWith("murmuration."));

        MeterRegistry stopped = new SimpleMeterRegistry();
        JvmMetrics jvm = new JvmMetrics(nodes.system(1).classicSystem(), stopped);
        jvm.bind();
        jvm.bind();
        awaitCollection(stopped);
        nodes.stop(1);
        MeterRegistry witness = new SimpleMeterRegistry();
        try (JvmGcMetrics listening = new JvmGcMetrics()) {
            listening.bindTo(witness);
            // Notifications arrive in order, so any that was under way has arrived afterwards.
            awaitCollection(witness);
            long before = collections(stopped);
            awaitCollection(witness);
            assertThat(collections(stopped)).isEqualTo(before);
        }
    }

    private static void awaitCollection(MeterRegistry registry) {
        long before = collections(registry);
        System.gc();
        Awaitility.await().atMost(LONG).until(() -> collections(registry) > before);
    }

    private static long collections(MeterRegistry registry) {
        return registry.find("jvm.gc.pause").timers().stream()
                .mapToLong(Timer::count)
                .sum();
    }

    @Test
    void exportsNothingWhenTurnedOff() {
        Murmuration node = nodes.start(1, "n1", "-Dmurmuration.metrics.enabled=off");
        MeterRegistry registry = new SimpleMeterRegistry();
        node.metrics().bindTo(registry);
        add(node.start(nodes.group("a")));

        HttpResponse<String> response = MetricsNodes.get(nodes.managementPort(1), "/metrics");

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.body()).contains("murmuration.metrics.enabled = on");
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void refusesANegativeLimit() {
        assertThatThrownBy(() -> nodes.start(1, "n1", "-Dmurmuration.metrics.groups-max=-1"))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining("murmuration.metrics.groups-max is -1; it must be 0 or more.");
    }

    private static MeterRegistry refusingGauges() {
        MeterRegistry registry = new SimpleMeterRegistry();
        registry.config().meterFilter(MeterFilter.deny(id -> {
            if (id.getType() == Meter.Type.GAUGE && id.getTag("group") != null) {
                throw new IllegalStateException("A bug in a meter filter.");
            }
            return false;
        }));
        return registry;
    }

    private static void fails(CompletionStage<?> stage) {
        assertThat(stage).failsWithin(LONG).withThrowableOfType(ExecutionException.class);
    }

    private static List<String> outcomes(Scrape scrape, String selector) {
        return scrape.select(selector).stream()
                .filter(sample -> sample.value() > 0)
                .map(sample -> sample.labels().get("outcome") + "=" + (long) sample.value())
                .sorted()
                .toList();
    }

    private long bytesIn(String store) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("n1").resolve(store))) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
