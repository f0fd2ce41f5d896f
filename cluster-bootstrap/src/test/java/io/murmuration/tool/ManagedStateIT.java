package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Delivery;
import io.murmuration.Finding;
import io.murmuration.Finding.Kind;
import io.murmuration.Group;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.Applied;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of timers, effects and idempotency keys, on nodes in the test's JVM. */
@Tag("extended")
final class ManagedStateIT {
    private static final String ALL = "n1,n2,n3";
    private static final String TIMEOUT = "-Dmurmuration.election-timeout=400ms";
    private static final String BAD = "bad\n" + (char) 0x9B + "\"key";
    private static final String BAD_QUOTED = "\"bad\\u000a\\u009b\\\"key\"";
    private static final long DAY = 86_400_000;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path root;

    private AdminNodes nodes;

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void showsWhatWaitsWithoutFailingAHealthCheck() throws Exception {
        nodes = new AdminNodes(root, ALL);
        Orders orders = new Orders();
        Orders third = new Orders();
        MurmurationNode n1 = nodes.start("n1", TIMEOUT);
        MurmurationNode n2 = nodes.start("n2", TIMEOUT);
        Replica<Long> leader = n1.start(orders.group());
        Replica<Long> follower = n2.start(orders.group());
        MurmurationNode n3 = nodes.start("n3", TIMEOUT);
        n3.start(third.group());
        result(leader.admin().transferLeadership("n1", LONG));
        result(leader.ask(new Orders.Remind("soon", 1), LONG));
        result(leader.ask(new Orders.Remind("far", DAY), LONG));
        await(() -> assertThat(metric("n1", "timers_fired_total")).isEqualTo(1));

        findsNothingWhileASlowHandlerSucceeds(leader, follower);
        showsAFailingEffect(leader, follower, orders);
        countsNoReplay(leader, follower);
        comparesTimersAndEffects(List.of(n1, n2, n3));
    }

    private void findsNothingWhileASlowHandlerSucceeds(Replica<Long> leader, Replica<Long> follower) {
        // Together they take longer than one effect may stay the oldest.
        IntStream.range(0, 13).forEach(i -> result(leader.ask(new Orders.Notify("slow"), LONG)));
        Awaitility.await().atMost(LONG).until(() -> {
            for (Replica<Long> each : List.of(leader, follower)) {
                assertThat(result(each.explain()).findings())
                        .filteredOn(finding -> finding.kind() != Kind.CPU_STARVED)
                        .allMatch(finding -> finding.kind().affectsReplication());
            }
            return result(leader.status()).effects() == 0;
        });
    }

    private void showsAFailingEffect(Replica<Long> leader, Replica<Long> follower, Orders orders) throws Exception {
        result(leader.ask("order-1", new Orders.Notify(BAD), LONG));
        awaitFinding(
                leader, Kind.EFFECT_FAILING, "key " + BAD_QUOTED, "Orders$Mail", "HTTP 503\\u000d\\u000aretry later");
        assertThat(nodes.run("n1", "explain").exits(1).out())
                .contains("EFFECT_FAILING", orders.ids(BAD).get(0).toString())
                .doesNotContain("No problems");
        assertThat(nodes.run(ALL, "explain --wait").exits(0).out()).contains("EFFECT_FAILING");
        assertThat(nodes.run(ALL, "status").exits(0).out())
                .containsPattern("HEALTH +VERSION +TIMERS +EFFECTS +KEYS")
                .containsPattern("leader .* ok +2 +1 +1 +1\\R");
        assertThat(get("n1", "/ready").statusCode()).isEqualTo(200);
        assertThat(get("n1", "/alive").statusCode()).isEqualTo(200);

        IntStream.range(1, 20).forEach(i -> result(leader.ask(new Orders.Notify(BAD), LONG)));
        assertFails(leader.ask(new Orders.Notify(BAD), LONG), NotAppliedException.Overloaded.class);
        assertFails(leader.ask(new Orders.Crash(), LONG), NotAppliedException.FoldThrew.class);
        assertFails(leader.ask("order-1", new Orders.Crash(), LONG), NotAppliedException.KeyReused.class);
        awaitFinding(leader, Kind.BACKLOG_FULL, "20 effects", "limit for one key");
        awaitFinding(follower, Kind.EFFECTS_DELAYED, "count 20", "on the leader, n1");
        Map.of(
                        "failing_effects",
                        1,
                        "pending_effects",
                        20,
                        "pending_timers",
                        1,
                        "idempotency_keys",
                        1,
                        "machine_version",
                        2,
                        "asks_total.*overloaded",
                        1,
                        "asks_total.*failed",
                        1,
                        "asks_total.*rejected",
                        1)
                .forEach(
                        (name, value) -> assertThat(metric("n1", name)).as(name).isEqualTo((double) value));
        assertThat(metric("n1", "fold_exceptions_total")).isPositive();
        assertThat(metric("n2", "effect_age_seconds")).isGreaterThan(3);
        assertThat(get("n1", "/metrics").body()).doesNotContain("bad", "order-1");

        orders.refuses = false;
        await(() -> nodes.run(ALL, "explain").exits(0));
        await(() -> assertThat(metric("n1", "pending_effects")).isZero());
        assertThat(metric("n1", "effect_attempts_total") - metric("n1", "effect_failures_total"))
                .isEqualTo(13 + 20);
    }

    private void countsNoReplay(Replica<Long> leader, Replica<Long> follower) {
        double attempts = metric("n1", "effect_attempts_total");
        double exceptions = metric("n1", "fold_exceptions_total");
        assertThat(result(follower.read(Long::longValue))).isEqualTo(1);
        assertThat(metric("n2", "timers_fired_total")).isZero();

        result(leader.admin().transferLeadership("n2", LONG));
        nodes.run("n1", "reseed").exits(0);

        assertThat(metric("n1", "timers_fired_total")).isEqualTo(1);
        assertThat(metric("n1", "effect_attempts_total")).isEqualTo(attempts);
        assertThat(metric("n1", "fold_exceptions_total")).isEqualTo(exceptions);
    }

    private void comparesTimersAndEffects(List<MurmurationNode> members) {
        Map.of("timer", new Orders.Remind("far", DAY), "effect", new Orders.Notify("bad"))
                .forEach((name, command) -> {
                    Replica<Long> first = members.get(0).start(new Orders().group(name));
                    members.get(1).start(new Orders().group(name));
                    Orders skewed = new Orders();
                    skewed.skew = 1;
                    members.get(2).start(skewed.group(name));
                    await(() ->
                            assertThat(result(first.status()).machineVersion()).isEqualTo(2));
                    nodes.run("n1", "verify --group " + name).exits(0);

                    result(first.ask(command, LONG));

                    assertThat(nodes.awaitFinding("n3", "group " + name + " has diverged from the majority"))
                            .contains("DIVERGED");
                    nodes.run("n1", "verify --group " + name).exits(1);
                });
    }

    @Test
    void keepsTimersEffectsAndKeysThroughARestoreAndARecovery() throws Exception {
        nodes = new AdminNodes(root, "n1");
        Orders orders = new Orders();
        Replica<Long> original = nodes.start("n1", TIMEOUT).start(orders.group());
        result(original.ask(new Orders.Remind("far", DAY), LONG));
        result(original.ask("order-1", new Orders.Notify(BAD), LONG));
        await(() -> assertThat(orders.ids(BAD)).hasSize(1));
        Path backup = root.resolve("backup");
        nodes.run("n1", "backup --out", backup).exits(0);
        result(original.ask(new Orders.Notify("lost"), LONG));
        await(() -> assertThat(orders.ids("lost")).hasSize(1));
        nodes.stop("n1");
        Path directory = root.resolve("n1");
        assertThat(CommandRun.of("journal", "inspect", directory).exits(0).out())
                .contains("feature level " + FeatureLevel.LATEST + ", machine version 2", "intact");
        assertThat(CommandRun.of("journal", "inspect", directory, "--json")
                        .json()
                        .at("/snapshots/0/term")
                        .asLong())
                .isPositive();

        Files.move(directory, root.resolve("old"));
        CommandRun.of("restore", backup, "--data-dir", directory, "--node", "n1", "--members", "n1")
                .exits(0);
        Replica<Long> restored = continues(orders, 1, "restored");
        // These are only in the log, which the recovery folds again.
        result(restored.ask(BAD, new Orders.Notify("bad-in-log"), LONG));
        result(restored.ask(new Orders.Remind("soon", 1), LONG));
        assertFails(restored.ask(new Orders.Crash(), LONG), NotAppliedException.FoldThrew.class);
        await(() -> assertThat(result(restored.read(Long::longValue))).isEqualTo(1));
        await(() -> assertThat(orders.ids("bad-in-log")).hasSize(1));
        nodes.stop("n1");
        printsTheEntries(directory, orders.ids("restored").get(0));

        CommandRun.of("recover", "--data-dir", directory, "--group", Orders.GROUP, "--confirm", Orders.GROUP)
                .exits(0);
        Replica<Long> recovered = continues(orders, 2, "recovered");
        orders.refuses = false;
        await(() -> assertThat(result(recovered.status()).effects()).isZero());
        assertThat(result(recovered.read(Long::longValue))).isEqualTo(1);
        assertThat(Stream.of(BAD, "bad-in-log", "lost", "restored", "recovered")
                        .flatMap(key -> orders.ids(key).stream()))
                .hasSize(5)
                .doesNotHaveDuplicates();
    }

    /** Starts the successor, which must have the far timer, and as many keys as failing effects. */
    private Replica<Long> continues(Orders orders, int failing, String newKey) {
        int before = orders.attempts.size();
        Replica<Long> replica = nodes.start("n1", TIMEOUT).start(orders.group());
        result(replica.ask("order-1", new Orders.Notify(BAD), LONG));
        assertThat(result(replica.status()))
                .extracting(Status::machineVersion, Status::timers, Status::effects, Status::idempotencyKeys)
                .containsExactly(2, 1, failing, failing);
        result(replica.ask(new Orders.Notify(newKey), LONG));
        await(() -> assertThat(orders.attempts.stream().skip(before).map(Delivery::key))
                .contains(BAD, newKey));
        await(() -> assertThat(result(replica.status()).effects()).isEqualTo(failing));
        assertThat(result(replica.explain()).findings())
                .filteredOn(finding -> finding.kind() != Kind.CPU_STARVED)
                .filteredOn(finding -> !finding.kind().affectsReplication())
                .allMatch(finding -> finding.kind() == Kind.EFFECT_FAILING);
        assertThat(metric("n1", "timers_fired_total") + metric("n1", "fold_exceptions_total"))
                .isZero();
        return replica;
    }

    private static void printsTheEntries(Path directory, UUID delivered) throws IOException {
        assertThat(CommandRun.of("journal", "dump", directory, "--group", Orders.GROUP)
                        .exits(0)
                        .out())
                .contains(
                        "  tick",
                        "key " + BAD_QUOTED + "  Notify[key=bad-in-log]",
                        "Crash[]  FOLD_THREW: ",
                        "a bug\\u000ain")
                .contains("effect-completed  key \"restored\"  id " + delivered + "  Notified[]")
                .doesNotContain(String.valueOf((char) 0x9B));
        String export = CommandRun.of("journal", "export", directory, "--group", Orders.GROUP)
                .exits(0)
                .out();
        assertThat(export).doesNotContain(String.valueOf((char) 0x9B));
        List<JsonNode> lines = new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(export)
                .readAll();
        assertThat(lines)
                .anyMatch(line -> line.path("key").asText().equals(BAD)
                        && line.at("/json/key").asText().equals("bad-in-log"))
                .anyMatch(line -> line.path("id").asText().equals(delivered.toString()))
                .anyMatch(line -> line.at("/original/command").asText().equals("Crash[]"));
        Path old = directory.resolveSibling("old");
        assertThat(CommandRun.of("journal", "dump", old, "--group", Orders.GROUP, "--records")
                        .exits(0)
                        .out())
                .contains("key-retention  3600000 ms  1048576 bytes", "machine version 2");
        assertThat(CommandRun.of("journal", "export", old, "--group", Orders.GROUP)
                        .exits(0)
                        .out())
                .contains("\"retentionMillis\":3600000", "\"machineVersion\":2");
    }

    /** A mutable state that blocks whoever decodes it. */
    record Slow(List<String> items) {
        static volatile CompletableFuture<Void> readable = CompletableFuture.completedFuture(null);

        Slow {
            readable.join();
        }
    }

    @Test
    void explainsALeaderThatCopiesItsState() throws Exception {
        nodes = new AdminNodes(root, "n1");
        StateMachine<Slow> machine = StateMachine.startingFrom(new Slow(new ArrayList<>(List.of("item"))))
                .on(Orders.Notified.class, (state, command, meta) -> Applied.of(state))
                .emitting(Orders.Mail.class)
                .covering(Orders.Notified.class);
        Replica<Slow> replica = nodes.start("n1", TIMEOUT)
                .start(Group.of("slow", machine).handling(Orders.Mail.class, (mail, delivery) -> Slow.readable));
        await(() -> assertThat(result(replica.status()).featureLevel()).isEqualTo(FeatureLevel.LATEST));
        Slow.readable = new CompletableFuture<>();
        CompletionStage<Void> asked = replica.ask(new Orders.Notified(), LONG);
        try {
            awaitFinding(replica, Kind.NOT_ANSWERED, "has been copying its state");
            assertThat(result(replica.explain()).describe()).doesNotContain("snapshot", "has not responded");
        } finally {
            Slow.readable.complete(null);
        }
        result(asked);
        await(() -> assertThat(result(replica.explain()).findings())
                .filteredOn(finding -> finding.kind() != Kind.CPU_STARVED)
                .isEmpty());
    }

    private static void assertFails(CompletionStage<?> stage, Class<? extends Throwable> type) {
        assertThat(stage).failsWithin(LONG).withThrowableThat().withCauseInstanceOf(type);
    }

    private static void awaitFinding(Replica<?> replica, Kind kind, String... words) {
        await(() -> assertThat(result(replica.explain()).findings())
                .filteredOn(finding -> finding.kind() == kind)
                .extracting(Finding::message)
                .anySatisfy(sentence -> assertThat(sentence).contains(words)));
    }

    private static void await(ThrowingRunnable holds) {
        Awaitility.await().atMost(LONG).untilAsserted(holds);
    }

    /** The value of the only series whose name and labels begin with this pattern. */
    private double metric(String node, String pattern) {
        List<String> lines = get(node, "/metrics")
                .body()
                .lines()
                .filter(line -> line.matches("murmuration_" + pattern + "\\b.*"))
                .toList();
        assertThat(lines).as(pattern).hasSize(1);
        return Double.parseDouble(lines.get(0).substring(lines.get(0).lastIndexOf(' ')));
    }

    private HttpResponse<String> get(String node, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(nodes.url(node) + path))
                .timeout(LONG)
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }
}
