package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.Sharding;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorNotFound;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * Operates a sharded service on four nodes in the test's JVM, through the commands, /ready, /metrics and the console.
 */
@Tag("extended")
final class ShardedServiceIT {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String MARKUP = "<img src=x onerror=alert(1)><b>bold</b>";
    private static final String VERDICT = "main > :not([hidden]) .verdict";
    private static final String SHARDS = ".map tbody a";

    @TempDir
    private Path root;

    private AdminNodes nodes;

    // Messages whose remedies later steps follow.
    private String drainRefusal;
    private String removalRefusal;
    private String drained;

    @Test
    void growsAndDrainsWithoutANodeBecomingUnready() throws Exception {
        try (AdminNodes started = new AdminNodes(root, "n1,n2,n3")) {
            nodes = started;
            Replica<Long> plain = startFounder("n1", "a");
            startFounder("n2", "b");
            startFounder("n3", "c");
            assertThat(nodes.run("n4,n2", "shards --wait --each").exits(0).out())
                    .contains("sums: 4 shards", "sums is balanced.")
                    .containsPattern("n3 +c +up +4 +[12]")
                    .containsPattern("3 +sums-3-of-4 +n\\d +n\\d,n\\d,n\\d");
            declinesWhatThePlacementCannotAllow();

            MurmurationNode n4 = start("n4", "a");
            assertThat(get("n4", "/ready").body()).contains("has not started any group");
            isNotReadyWithAnotherDefinition(n4);
            takesItsShare(n4);
            listsThePendingWorkOfAllShards();
            movesOnlyLeaderships();
            result(plain.admin().transferLeadership("n1", LONG));
            emptiesANode();
            drainsANodeThatIsDown();
            showsTheServiceOnANodeWithoutReplicas();
        }
    }

    @Test
    void ignoresAReplicaThatStopsWhileItIsAskedASecondTime() throws Exception {
        try (AdminNodes started = new AdminNodes(root, "n1")) {
            MurmurationNode node = started.start("n1");
            node.start(sums(1));
            node.start(counter("leaving"));
            AtomicInteger looks = new AtomicInteger();
            ReplicaSurvey<String> survey = new ReplicaSurvey<>(
                    node.system(),
                    (rules, replica) -> replica.group().equals("leaving") && looks.incrementAndGet() == 2
                            ? Murmuration.get(node.system()).stop("leaving").thenApply(stopped -> "leaving")
                            : CompletableFuture.completedStage(replica.group()),
                    group -> !group.equals("leaving"));

            assertThat(result(survey.run())).doesNotContain("leaving");
            assertThat(looks).hasValue(2);
        }
    }

    @Test
    void judgesAServiceApartFromOtherGroups() throws Exception {
        try (AdminNodes started = new AdminNodes(root, "n1,n2")) {
            nodes = started;
            var sums = ShardedGroup.of(
                    "sums",
                    counter("any").machine(),
                    AdminNodes.Add.class,
                    add -> "key",
                    ShardSettings.ofShards(1).withReplicationFactor(2));
            MurmurationNode n1 = start("n1", "a");
            n1.start(sums);
            start("n2", "b").start(sums);
            n1.start(counter("sums-alone"));

            for (String command : List.of("status", "explain")) {
                JsonNode report = nodes.run("n1", command + " --service sums --wait --timeout 40s --json")
                        .exits(0)
                        .json();
                assertThat(report.findValuesAsText("group")).containsExactly("sums-0-of-1", "sums-placement");
                nodes.run("n1", command).exits(1);
                assertThat(nodes.run("n1", command + " --service sum").exits(2).err())
                        .contains("n1 does not run");
            }
            eventually(() -> assertThat(get("n1", "/ready").statusCode())
                    .as("no node serves the other group")
                    .isEqualTo(200));

            nodes.stop("n2");
            eventually(() -> {
                String unready = get("n1", "/ready").body();
                assertThat(unready).contains("knows no leader").doesNotContain("sums");
                assertThat(nodes.follow("n1", unready, "explain").exits(1).out())
                        .contains("sums-alone");
            });
            eventually(() -> assertThat(
                            nodes.run("n1", "status --service sums").exits(1).out())
                    .contains("sums-0-of-1/n1:"));
        }
    }

    private static ShardedGroup<Long> sums(int shards) {
        return ShardedGroup.of(
                "sums",
                counter("any").machine(),
                AdminNodes.Add.class,
                add -> "key" + add.amount(),
                ShardSettings.ofShards(shards));
    }

    private MurmurationNode start(String name, String zone) {
        return nodes.start(
                name,
                "--zone",
                zone,
                nodes.seedOption(),
                "-Dmurmuration.sharding.refresh-interval=200ms",
                // A spurious election would make a node unready.
                "-Dmurmuration.election-timeout=1500ms");
    }

    private Replica<Long> startFounder(String name, String zone) {
        MurmurationNode node = start(name, zone);
        node.start(sums(4));
        return node.start(counter("plain"));
    }

    private void declinesWhatThePlacementCannotAllow() {
        drainRefusal = nodes.run("n1", "drain").exits(1).err();
        assertThat(nodes.run("n1", "status").out()).doesNotContain("drained");
        String unknown = nodes.run("n1", "drain --node n9").exits(1).err();
        assertThat(nodes.follow("n1", unknown, "shards").out()).contains("n1", "n2", "n3");
        assertThat(nodes.run("n1", "shards --service nope").exits(2).err()).contains("[sums]");
        removalRefusal = nodes.run("n1", "members remove n2 --group sums-0-of-4")
                .exits(1)
                .err();
        nodes.run("n1", "delete-group --group sums-placement --confirm sums-placement")
                .exits(1);
        assertThat(nodes.run("n1", "transfer --group sums-0-of-4").exits(0).err())
                .contains("may move the leadership again");
    }

    private void isNotReadyWithAnotherDefinition(MurmurationNode n4) {
        assertThat(n4.start(sums(5)).ready()).failsWithin(LONG);
        assertThat(get("n4", "/ready").statusCode()).isEqualTo(500);
        assertThat(get("n4", "/ready").body())
                .contains("A sharded service cannot serve")
                .doesNotContain("sums");
        assertThat(nodes.run("n4", "status").exits(1).out()).contains("5", "shards");
        result(Sharding.get(n4.system()).stop("sums"));
    }

    private void takesItsShare(MurmurationNode n4) throws Exception {
        MeterRegistry own = new SimpleMeterRegistry();
        result(n4.start(sums(4)).ready());
        Sharding.get(n4.system()).metrics().bindTo(own);
        nodes.run("n1,n2,n3,n4", "status --wait").exits(0);

        Set<String> moving = whileAllStayReady(() -> {
            eventually(() -> assertThat(nodes.run("n1", "shards").out()).contains("n4"));
            return nodes.run("n1", "shards --wait").exits(0);
        });

        assertThat(moving).contains("n4");
        eventually(() -> assertThat(get("n4", "/metrics").body())
                .contains(
                        "murmuration_sharding_replicas{node=\"n4\",sharded_service=\"sums\"} 2.0",
                        "murmuration_sharding_balanced{node=\"n4\",sharded_service=\"sums\"} 1.0",
                        "murmuration_sharding_nodes{node=\"n4\",sharded_service=\"sums\",state=\"up\"} 4.0"));
        eventually(() ->
                assertThat(own.find("murmuration.sharding.replicas").gauges()).anyMatch(gauge -> gauge.value() == 2));
    }

    private void listsThePendingWorkOfAllShards() {
        for (String command : List.of("timers", "effects", "timers retry --all")) {
            JsonNode all = nodes.run("n4,n1,n2,n3", command + " --service sums --json")
                    .exits(0)
                    .json();
            assertThat(all.findValuesAsText("group"))
                    .containsExactly("sums-0-of-4", "sums-1-of-4", "sums-2-of-4", "sums-3-of-4");
        }
        assertThat(nodes.run("n4", "timers --service sums").exits(1).out()).contains("0 of 0 timers", "add --discover");
    }

    private void movesOnlyLeaderships() {
        nodes.follow("n2", drainRefusal, "drain").exits(0);
        JsonNode status = nodes.run("n2", "status --json").json();
        assertThat(status.findValuesAsText("role")).hasSize(6).doesNotContain("leader");
        nodes.run("n2", "drain --cancel").exits(0);
    }

    private void emptiesANode() throws Exception {
        whileAllStayReady(() -> {
            CommandRun run = nodes.run("n1", "drain").exits(0);
            assertThat(run.out()).contains("plain: moved to", "n1 has no replicas", "n1 is drained");
            drained = run.out();
            return run;
        });

        assertThat(nodes.run("n1", "status --json").exits(0).json().findValuesAsText("group"))
                .containsExactly("plain");
        assertThat(get("n1", "/metrics").body()).doesNotContain("group=\"sums-");
    }

    private void drainsANodeThatIsDown() {
        nodes.follow("n2", drained, "drain").exits(0);
        nodes.stop("n4");

        JsonNode result = nodes.run("n4,n2", Remedies.commandIn(removalRefusal, "drain", "n4"), "--json")
                .exits(0)
                .json();

        assertThat(result.at("/services/0/replicas").asText()).isEqualTo("0");
        MurmurationNode n4 = start("n4", "a");
        result(n4.start(sums(4)).ready());
        eventually(() -> assertThat(
                        nodes.run("n4", "status --json").exits(0).json().findValues("group"))
                .isEmpty());
        nodes.run("n4", "shards --wait").exits(0);
        assertThat(get("n4", "/ready").statusCode()).isEqualTo(200);
        // With this marker, the other nodes would remove n4 from the Pekko cluster once it is unreachable.
        assertThat(n4.system()
                        .classicSystem()
                        .actorSelection("/system/murmuration-clients/client-only")
                        .resolveOne(LONG))
                .failsWithin(LONG)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(ActorNotFound.class);
    }

    /** Runs a command, and returns the nodes that had a replica which was ready only because it was moving. */
    private Set<String> whileAllStayReady(Supplier<CommandRun> command) throws Exception {
        Set<String> moving = new HashSet<>();
        CompletableFuture<CommandRun> run = CompletableFuture.supplyAsync(command, task -> new Thread(task).start());
        Awaitility.await().pollInterval(Duration.ofMillis(20)).atMost(LONG).until(() -> {
            for (String node : List.of("n1", "n4")) {
                JsonNode report = new ObjectMapper()
                        .readTree(get(node, "/murmuration/groups").body());
                assertThat(report.path("healthy").asBoolean()).as("%s", report).isTrue();
                assertThat(get(node, "/ready").statusCode()).as("%s", report).isEqualTo(200);
                if (report.path("groups")
                        .valueStream()
                        .anyMatch(group -> group.path("why").isTextual())) {
                    moving.add(node);
                }
            }
            return run.isDone();
        });
        run.join();
        return moving;
    }

    private void showsTheServiceOnANodeWithoutReplicas() throws IOException {
        try (Browser browser = new Browser(root.resolve("profile"))) {
            browser.open(nodes.url("n4") + "/murmuration/console");
            eventually(() -> assertThat(browser.texts(VERDICT)).anyMatch(text -> text.startsWith("n4 is ready")));
            browser.press(Keys.TAB, Keys.ENTER);
            eventually(() -> assertThat(browser.texts(SHARDS)).containsExactly("0", "1", "2", "3"));
            assertThat(browser.texts("[data-node=n4] > *")).containsExactly("n4", "a", "Drained", "0", "0");
            assertThat(browser.texts(".map .leader")).hasSize(4);

            browser.press(Keys.TAB, Keys.TAB, "2", Keys.ENTER);
            eventually(() ->
                    assertThat(browser.texts("#group [data-stale=false] h3")).containsExactly("n1", "n2", "n3"));
            assertThat(browser.texts("#trail a, #title")).containsExactly("Groups", "sums", "sums-2-of-4");
            browser.back();
            eventually(() -> assertThat(browser.texts(":focus")).containsExactly("2"));
            browser.press(Keys.ARROW_UP, Keys.ESCAPE);

            handlesAThousandShards(browser);
            assertThat(browser.errors()).isEmpty();
        }
    }

    /** The response is a stub, because 1,000 real shards would take minutes. */
    private static void handlesAThousandShards(Browser browser) {
        browser.run("""
                const nodes = Array.from({length: 30}, (_, i) =>
                  ({name: `n${i}`, zone: arguments[0], state: 'UP', replicas: 100, leaders: 33}));
                const shards = Array.from({length: 1000}, (_, i) => ({number: i, group: `sums-${i}-of-1000`,
                  voters: [0, 1, 2].map(k => `n${(i + k) % 30}`), leader: i === 700 ? null : `n${i % 30}`}));
                const moves = [{group: 'sums-900-of-1000', kind: 'REPLICA', from: 'n1', to: 'n9',
                  started: '2026-01-01T00:00:00Z', failure: arguments[0]}];
                window.fetch = async () => Response.json({service: 'sums', replicationFactor: 3, balanced: false,
                  why: arguments[0], nodes, shards, moves, placementVoters: ['n1'], replicaMoves: 1, leaderMoves: 2});
                """, MARKUP);
        eventually(() -> assertThat(browser.texts(SHARDS)).hasSize(50));
        assertThat(browser.texts("#service .detail, [data-node=n0] .zone")).containsExactly(MARKUP, MARKUP);
        assertThat(browser.texts("main img, main b")).isEmpty();
        browser.press(Keys.TAB, Keys.TAB, Keys.SPACE);
        assertThat(browser.texts(".map tbody :is(a, .mark)")).containsExactly("900", "★", "●", "−", "●", "+");
        browser.press(Keys.TAB, Keys.SPACE);
        assertThat(browser.texts(".map tbody :is(a, .remark)")).containsExactly("700", "No leader");
        browser.run("document.querySelector('#service .choices button').click()");
        browser.run("document.querySelectorAll('.pager button')[1].click()");
        assertThat(browser.texts(SHARDS)).startsWith("50");
        browser.narrowTo(360);
        assertThat(browser.run("return document.documentElement.scrollWidth - document.documentElement.clientWidth"))
                .isEqualTo(0L);
    }

    private HttpResponse<String> get(String node, String path) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(nodes.url(node) + path)).build();
        return result(HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(LONG).untilAsserted(assertion);
    }
}
