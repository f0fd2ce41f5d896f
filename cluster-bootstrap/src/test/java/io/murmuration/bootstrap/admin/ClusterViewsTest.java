package io.murmuration.bootstrap.admin;

import static io.murmuration.bootstrap.admin.ConsoleNodes.GROUP;
import static io.murmuration.bootstrap.admin.ConsoleNodes.NAMES;
import static io.murmuration.bootstrap.admin.ConsoleNodes.counter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.PortForwarder;
import io.murmuration.bootstrap.admin.ConsoleNodes.Add;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What one node of a real cluster reports about the others. */
@Timeout(180)
@Tag("extended")
final class ClusterViewsTest {
    private static final Duration LONG = Duration.ofSeconds(40);

    private final List<MurmurationNode> nodes = new ArrayList<>();
    private final List<Replica<Long>> replicas = new ArrayList<>();
    private final AtomicReference<CompletableFuture<Void>> foldOfN2 =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    @TempDir
    private Path root;

    @Test
    void showsEveryNodeWhileIdleBusyStalledAndStopped() throws Exception {
        try (ConsoleNodes cluster = new ConsoleNodes(root, false);
                PortForwarder forwarder = cluster.forward()) {
            start(cluster, "-Dmurmuration.bootstrap.management=off", "-Dmurmuration.metrics.enabled=off");
            showsAnIdleGroupWithoutWakingIt(cluster);
            showsCommandsAndEvents(cluster);
            showsAGroupThatWaitsForItsMembers(cluster);
            showsAStalledReplica(cluster);

            cluster.stop(2);
            forwarder.cut();
            JsonNode stale = awaitViews(cluster, 0, views -> {
                assertThat(views.at("/2/error").asText()).contains("n3");
                assertThat(views.at("/0/view/hears").findValuesAsText("heard")).containsExactly("true", "false");
            });
            JsonNode later = awaitViews(cluster, 0, views -> {
                assertThat(views.at("/2/ageMillis").asLong())
                        .isGreaterThan(stale.at("/2/ageMillis").asLong() + 500);
                assertThat(views.at("/2/error").asText()).startsWith("n3 does not answer -N_1");
            });
            assertThat(later.at("/2/view/node").asText()).isEqualTo("n3");
            assertThat(later.at("/2/view")).isEqualTo(stale.at("/2/view"));

            assertThat(replicas.get(0).admin().members().remove("n3")).succeedsWithin(LONG);
            awaitViews(cluster, 0, views -> {
                assertThat(views).hasSize(2);
                assertThat(views.at("/1/view/events").findValuesAsText("text")).endsWith("Voters: -N_1, n2.");
                assertThat(views.at("/0/view/events").findValuesAsText("became"))
                        .contains("candidate", "leader");
            });
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void showsTheViewOfANodeThatRemotingCannotReach(boolean secured) throws Exception {
        try (ConsoleNodes cluster = new ConsoleNodes(root, secured);
                PortForwarder forwarder = cluster.forward()) {
            start(cluster);
            // The other two can elect a leader while n3 is still bootstrapping.
            assertThat(replicas.get(2).readIndexed(sum -> sum, LONG)).succeedsWithin(LONG);
            // Nobody has viewed the group yet.
            await().atMost(LONG).until(() -> knowsUrl(0, "n3") && knowsUrl(2, "-N_1") && knowsUrl(2, "n2"));

            forwarder.cut();
            assertThat(replicas.get(0).ask(new Add(1))).succeedsWithin(LONG);

            for (int asked : List.of(0, 2)) {
                awaitViews(cluster, asked, views -> {
                    assertAllAnswer(views);
                    JsonNode cut = views.at("/2/view");
                    assertThat(cut.path("role").asText()).isEqualTo("pre-candidate");
                    assertThat(cut.path("findings").findValuesAsText("kind")).contains("NO_LEADER");
                    assertThat(cut.path("hears").findValuesAsText("heard")).containsExactly("false", "false");
                    assertThat(cut.path("commit").asLong())
                            .isLessThan(views.at("/0/view/commit").asLong());
                });
            }
        }
    }

    /** The first node leads. Only n2 gets the options. */
    private void start(ConsoleNodes cluster, String... optionsOfN2) {
        nodes.add(cluster.start(0, "-Dmurmuration.priority=10"));
        nodes.add(cluster.start(1, optionsOfN2));
        nodes.add(cluster.start(2));
        replicas.add(nodes.get(0).start(counter(GROUP, () -> {})));
        replicas.add(nodes.get(1).start(counter(GROUP, () -> foldOfN2.get().join())));
        replicas.add(nodes.get(2).start(counter(GROUP, () -> {})));
        await().atMost(LONG).until(replicas.get(0)::isLeader);
    }

    private boolean knowsUrl(int node, String other) {
        return ClusterViews.of(nodes.get(node).system()).knowsUrlOf(other);
    }

    private static void showsAnIdleGroupWithoutWakingIt(ConsoleNodes cluster) {
        await().atMost(LONG).during(Duration.ofSeconds(1)).untilAsserted(() -> {
            JsonNode views = cluster.json(2, "groups/views/views").path("views");
            assertAllAnswer(views);
            assertThat(views.findValuesAsText("quiescent")).containsExactly("true", "true", "true");
            assertThat(views.findValuesAsText("heard")).containsOnly("null");
        });
    }

    private void showsCommandsAndEvents(ConsoleNodes cluster) {
        assertThat(replicas.get(1).ask(new Add(1))).succeedsWithin(LONG);
        awaitViews(cluster, 0, views -> {
            assertThat(views.findValuesAsText("completed")).containsExactly("0", "1", "0");
            assertThat(views.findValuesAsText("role")).containsExactly("leader", "follower", "follower");
            for (JsonNode view : views.findValues("view")) {
                JsonNode terms = view.path("terms");
                assertThat(terms.at("/0/first").asLong()).isEqualTo(1);
                assertThat(terms.path(terms.size() - 1).path("last")).isEqualTo(views.at("/0/view/commit"));
                assertThat(view.path("events").findValuesAsText("text"))
                        .contains("Voters: -N_1, n2, n3.", "-N_1 is the leader in term " + view.path("term") + ".");
            }
        });
    }

    private void showsAGroupThatWaitsForItsMembers(ConsoleNodes cluster) {
        nodes.get(0).start(counter("alone", () -> {}));
        await().atMost(LONG).untilAsserted(() -> {
            JsonNode views = cluster.json(0, "groups/alone/views").path("views");
            assertThat(views.at("/0/view/role").asText()).isEqualTo("founding");
            assertThat(views.at("/0/view/terms")).isEmpty();
            assertThat(views.at("/1/error").asText())
                    .contains("n2 runs no replica")
                    .doesNotContain(GROUP);
            assertThat(List.of(views.at("/1/view"), views.at("/1/ageMillis"))).allMatch(JsonNode::isNull);
        });
    }

    private void showsAStalledReplica(ConsoleNodes cluster) {
        foldOfN2.set(new CompletableFuture<>());
        try {
            assertThat(replicas.get(0).ask(new Add(1))).succeedsWithin(LONG);
            awaitViews(cluster, 0, views -> {
                assertAllAnswer(views);
                assertThat(views.at("/1/view/findings").findValuesAsText("kind"))
                        .contains("STALLED");
            });
        } finally {
            foldOfN2.get().complete(null);
        }
    }

    private static void assertAllAnswer(JsonNode views) {
        assertThat(views).extracting(each -> each.at("/view/node").asText()).isEqualTo(NAMES);
        assertThat(views).allMatch(each -> each.path("error").isNull());
    }

    private static JsonNode awaitViews(ConsoleNodes cluster, int asked, Consumer<JsonNode> assertions) {
        AtomicReference<JsonNode> last = new AtomicReference<>();
        await().atMost(LONG).untilAsserted(() -> {
            last.set(cluster.json(asked, "groups/" + GROUP + "/views").path("views"));
            assertions.accept(last.get());
        });
        return last.get();
    }
}
