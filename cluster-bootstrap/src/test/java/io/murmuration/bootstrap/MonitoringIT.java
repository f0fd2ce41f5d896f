package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Finding;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.actor.metrics.ArchiveReports;
import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Index;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.FeedAccess;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.Sharding;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the files in {@code monitoring} and the metrics reference against real nodes, promtool and Prometheus. */
@Tag("extended")
@Tag("parallel")
final class MonitoringIT {
    private static final Path MONITORING =
            Path.of("../monitoring").toAbsolutePath().normalize();
    private static final Path CASES = MONITORING.resolve("alerts-test.yml");
    private static final Path PAGE = Path.of("../docs/operations/monitoring.md");
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    private final int port = FreePorts.take(1).get(0);
    private MetricsNodes nodes;
    private Process prometheus;

    @BeforeEach
    void createNodes() {
        nodes = new MetricsNodes(folder);
    }

    @AfterEach
    void stopAll() throws InterruptedException {
        if (prometheus != null) {
            prometheus.destroyForcibly().waitFor();
        }
        nodes.close();
    }

    @Test
    void promtoolAcceptsTheConfigurationAndTheRules() throws Exception {
        promtool("", "check", "config", "prometheus.yml");
        promtool("", "check", "rules", "--lint-fatal", "alerts.yml");
        promtool("", "test", "rules", "alerts-test.yml");
    }

    @Test
    void everyAlertIsDocumentedAndHasACaseInWhichItFiresAndOneInWhichItDoesNot() throws IOException {
        assertThat(matches("alertname: (\\w+)\\s+eval_time: \\w+\\s+exp_alerts:\\s+- exp_labels", CASES))
                .containsExactlyInAnyOrderElementsOf(alerts());
        assertThat(matches("alertname: (\\w+), eval_time: \\w+, exp_alerts: \\[]", CASES))
                .containsExactlyInAnyOrderElementsOf(alerts());
        assertThat(matches("\\| `(Murmuration\\w+)` \\|", PAGE)).containsExactlyInAnyOrderElementsOf(alerts());
    }

    @Test
    void everyKindOfFindingFiresAnAlert() throws IOException {
        // A transfer times out within seconds, and MurmurationEffectsDelayed measures the delay itself.
        Set<Finding.Kind> exempt = Set.of(Finding.Kind.HANDING_OVER, Finding.Kind.EFFECTS_DELAYED);

        assertThat(matches("exp_labels: .*\\bkind: (\\w+)", CASES))
                .containsExactlyInAnyOrderElementsOf(Stream.of(Finding.Kind.values())
                        .filter(kind -> !exempt.contains(kind))
                        .map(kind -> kind.name().toLowerCase(Locale.ROOT))
                        .toList());
    }

    @Test
    void theTableAndTheInputOfTheRuleTestsAreWhatANodeExports() throws Exception {
        Scrape scrape = scrapeOfEveryMetric();

        checkInputOfCases(scrape);

        ReferencePage.check("metrics.md", MetricsReference.of(scrape));
        assertThat(matches("`(murmuration_\\w+)`", PAGE))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(scrape.ownText()).contains("# TYPE " + name + " "));
        // Some of Micrometer's names for the JVM break Prometheus' conventions.
        promtool(scrape.ownText(), "check", "metrics");
    }

    private static void checkInputOfCases(Scrape scrape) throws IOException {
        Set<String> exported = scrape.text()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(MonitoringIT::shape)
                .collect(Collectors.toCollection(TreeSet::new));
        exported.add("up{}"); // Prometheus adds it for each target.
        Set<String> input = new TreeSet<>();
        for (String series : matches("\\bseries: ['\"]?(.*)", CASES)) {
            input.add(shape(series));
            assertThat(Scrape.labelsIn(series)).as(series).containsKeys("job", "instance");
        }
        assertThat(input).hasSizeGreaterThan(30).isSubsetOf(exported);
    }

    /** The name and the labels of a series, without those that Prometheus adds and the values that users choose. */
    private static String shape(String series) {
        Map<String, String> labels = Scrape.labelsIn(series);
        labels.keySet().removeAll(Set.of("job", "instance"));
        labels.replaceAll(
                (name, value) -> name.matches("node|group|archiver|sharded_service|serial|subject") ? "" : value);
        return series.split("[{ ]", 2)[0] + labels;
    }

    @Test
    void prometheusScrapesOverTlsAndEvaluatesEveryQueryAndAlert() throws Exception {
        requireProgram("prometheus");
        TestAuthority authority = new TestAuthority("cluster");
        TestAuthority readers = new TestAuthority("readers");
        TestAuthority.Identity client = readers.issue(folder, "prometheus");
        TestAuthority.trust(client.ca(), authority);
        TestAuthority.trust(folder.resolve("readers.crt"), readers);
        Replica<Long> replica = startTwoMembers(n -> Stream.concat(
                        authority.issue(folder, "n" + n).options().stream(),
                        Stream.of(
                                "--read-only-ca", folder.resolve("readers.crt").toString()))
                .toList());
        startPrometheus(Files.readString(MONITORING.resolve("prometheus-tls.yml"))
                .replace("/etc/prometheus/murmuration/ca.crt", client.ca().toString())
                .replace(
                        "/etc/prometheus/murmuration/tls.crt",
                        client.certificate().toString())
                .replace("/etc/prometheus/murmuration/tls.key", client.key().toString()));

        Awaitility.await()
                .atMost(LONG)
                .ignoreExceptions()
                .until(() -> query("up == 1").size() == 2);
        JsonNode dashboard =
                JSON.readTree(MONITORING.resolve("grafana-dashboard.json").toFile());
        List<String> queries = new ArrayList<>(dashboard.findValuesAsText("expr"));
        dashboard.findValuesAsText("query").stream()
                .filter(variable -> variable.startsWith("label_values("))
                .forEach(variable -> queries.add(variable.replaceFirst("label_values\\((.*), \\w+\\)", "$1")));
        assertThat(queries).hasSizeGreaterThan(30);
        for (String expression : queries) {
            Awaitility.await()
                    .alias(expression)
                    .pollDelay(Duration.ZERO)
                    .atMost(LONG)
                    .until(() -> {
                        MetricsNodes.add(replica);
                        result(replica.read(sum -> sum));
                        return query(expression).findValues("value").stream()
                                .anyMatch(value -> !value.get(1).asText().equals("NaN"));
                    });
        }
        checkRules();

        String outage = "ALERTS{alertstate='firing', alertname=~'Murmuration(NodeDown|NoLeader)'}";
        Awaitility.await().atMost(LONG).until(() -> query(outage).isEmpty());
        Awaitility.await()
                .atMost(LONG)
                .untilAsserted(() -> assertThat(query("ALERTS{alertname='MurmurationBackupOverdue'}")
                                .findValuesAsText("group"))
                        .containsExactly("features"));
        nodes.stop(2);
        Awaitility.await().atMost(LONG).until(() -> query(outage).size() == 2);
    }

    /** A rule whose selector matches no series would never fire. */
    private void checkRules() throws IOException {
        Awaitility.await()
                .atMost(LONG)
                .untilAsserted(() -> assertThat(api("rules").findValuesAsText("health"))
                        .hasSize(alerts().size()
                                + matches("- record: (.*)", MONITORING.resolve("alerts.yml"))
                                        .size())
                        .containsOnly("ok"));
        for (String rule : api("rules").findValuesAsText("query")) {
            Matcher selector = Pattern.compile("(?<!:)(murmuration|process)_\\w+(\\{.*?})?")
                    .matcher(rule);
            while (selector.find()) {
                assertThat(query(selector.group())).as(rule).isNotEmpty();
            }
        }
    }

    private Scrape scrapeOfEveryMetric() {
        TestAuthority authority = new TestAuthority("cluster");
        nodes.useTls(authority.issue(folder, "prometheus").sslContext());
        startTwoMembers(n -> authority.issue(folder, "n" + n).options());
        upgradeEntitiesToAFeedAndAnUnfinishedIndex();
        return nodes.await(1, scrape -> {
            assertThat(scrape.select("snapshot_age_seconds")).isNotEmpty();
            assertThat(scrape.select("follower_lag_entries")).isNotEmpty();
            assertThat(scrape.select("sharding_balanced")).isNotEmpty();
            assertThat(scrape.select("findings")).isNotEmpty();
            assertThat(scrape.select("idempotency_keys")).isNotEmpty();
            assertThat(scrape.select("projection_lag_events")).isNotEmpty();
            assertThat(scrape.select("index_build_rows")).isNotEmpty();
            assertThat(scrape.labels("entities storage=heap", "group")).containsExactly("entities");
        });
    }

    /** Returns n1's replica, which leads and has a snapshot. A second group lacks a member, and so has a finding. */
    private Replica<Long> startTwoMembers(IntFunction<List<String>> options) {
        Murmuration n1 = nodes.start(1, "n1,n2", options.apply(1).toArray(String[]::new));
        Murmuration n2 = nodes.start(2, "n1,n2", options.apply(2).toArray(String[]::new));
        n2.start(nodes.group("a"));
        Replica<Long> overdue = n2.start(withEveryFeature());
        result(n1.start(withEveryFeature()).ask("key", new MetricsNodes.Add(1), LONG));
        overdue.admin().backupStored(Instant.now().minus(Duration.ofDays(2)));
        n1.start(nodes.group("incomplete"));
        n1.start(withEntities());
        result(n2.start(withEntities()).ask(new MetricsNodes.Add(1), LONG));
        ShardedGroup<Long> sharded = ShardedGroup.of(
                "sharded",
                nodes.group("any").machine(),
                MetricsNodes.Change.class,
                any -> "key",
                ShardSettings.ofShards(1).withReplicationFactor(2));
        Sharding.get(nodes.system(1)).start(sharded);
        result(Sharding.get(nodes.system(2)).start(sharded).ready());
        Replica<Long> replica = n1.start(nodes.group("a"));
        MetricsNodes.add(replica);
        result(replica.admin().transferLeadership("n1", LONG));
        replica.admin().requestSnapshot();
        replica.admin().backupStored(result(replica.admin().backup(LONG)).info().taken());
        ((GatewayReplica<?>) replica)
                .recorder()
                .archiveReaches(new ArchiveReports.Report("0a1b2c3d", System.currentTimeMillis(), Duration.ZERO));
        return replica;
    }

    private void upgradeEntitiesToAFeedAndAnUnfinishedIndex() {
        Group<?> upgraded = Group.of(
                "entities",
                Entities.startingFrom(0L, MetricsNodes.Add.class, add -> "key")
                        .fold(MetricsNodes.Add.class, (sum, add) -> sum + add.amount())
                        .index(Index.of("overflowing", Long.class, sum -> Math.addExact(sum, Long.MAX_VALUE))
                                .addedIn(1))
                        .publishing(MetricsNodes.Add.class, Duration.ofDays(1), 1 << 20)
                        .version(1)
                        .build());
        List<Murmuration> both = List.of(Murmuration.get(nodes.system(1)), Murmuration.get(nodes.system(2)));
        both.forEach(node -> result(node.stop("entities")));
        both.get(1).start(upgraded);
        FeedAccess feed = (FeedAccess) both.get(0).start(upgraded);
        result(feed.changeProjection(0, Projections.Change.REPORT.of(ProjectionRecord.absent("report")), LONG));
    }

    private static Group<Entities<Long>> withEntities() {
        return Group.of(
                "entities",
                Entities.startingFrom(0L, MetricsNodes.Add.class, add -> "key")
                        .fold(MetricsNodes.Add.class, (sum, add) -> sum + add.amount())
                        .build());
    }

    private static Group<Long> withEveryFeature() {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .on(
                        MetricsNodes.Add.class,
                        (sum, add, meta) -> Applied.of(sum, sum).schedule("timer", Duration.ofDays(1), add))
                .emitting(MetricsNodes.Add.class)
                .version(1)
                .covering(MetricsNodes.Add.class);
        return Group.of("features", machine)
                .handling(MetricsNodes.Add.class, (effect, delivery) -> CompletableFuture.completedFuture(null));
    }

    private void startPrometheus(String sample) throws IOException {
        String targets = "['127.0.0.1:%d', '127.0.0.1:%d']".formatted(nodes.managementPort(1), nodes.managementPort(2));
        String configuration =
                sample.replaceFirst("targets: .*", "targets: " + targets).replace("15s", "2s");
        assertThat(configuration).doesNotContain("example.com");
        // The alerts that need a minute fire after a second.
        Files.writeString(
                folder.resolve("alerts.yml"),
                Files.readString(MONITORING.resolve("alerts.yml"))
                        .replace("[4m:15s]", "[4s:250ms]")
                        .replace("interval: 1m", "interval: 2s"));
        Files.writeString(folder.resolve("prometheus.yml"), configuration);
        prometheus = new ProcessBuilder(
                        "prometheus",
                        "--config.file=prometheus.yml",
                        "--storage.tsdb.path=tsdb",
                        "--web.listen-address=127.0.0.1:" + port)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(new File("target/prometheus.log"))
                .start();
    }

    /** Evaluates an expression, with the dashboard's variables set as Grafana sets them for "All". */
    private JsonNode query(String expression) throws IOException {
        String resolved = expression
                .replace("$job", "murmuration")
                .replace("$instance", ".*")
                .replace("$group", ".*")
                .replace("$__rate_interval", "1m");
        return api("query?query=" + URLEncoder.encode(resolved, StandardCharsets.UTF_8))
                .get("result");
    }

    private JsonNode api(String path) throws IOException {
        HttpResponse<String> response = MetricsNodes.get(port, "/api/v1/" + path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body()).get("data");
    }

    private static Set<String> alerts() throws IOException {
        return matches("- alert: (\\w+)", MONITORING.resolve("alerts.yml"));
    }

    private static Set<String> matches(String pattern, Path file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }

    private void promtool(String input, String... arguments) throws Exception {
        requireProgram("promtool");
        Process process = new ProcessBuilder(Stream.concat(Stream.of("promtool"), Stream.of(arguments))
                        .toList())
                .directory(MONITORING.toFile())
                .redirectInput(Files.writeString(folder.resolve("input"), input).toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private static void requireProgram(String name) {
        boolean found = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
        assertThat(found || !"true".equals(System.getenv("CI")))
                .as("%s is on the PATH", name)
                .isTrue();
        assumeTrue(found, name + " is not installed");
    }
}
