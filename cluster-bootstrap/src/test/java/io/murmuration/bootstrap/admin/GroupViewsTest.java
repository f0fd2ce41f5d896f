package io.murmuration.bootstrap.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GroupViewsTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final Map<String, CompletableFuture<JsonNode>> answers = new ConcurrentHashMap<>();
    private final GroupViews views = new GroupViews(
            "bank",
            "n1",
            node -> {
                asked.add(node);
                return answer(node);
            },
            Runnable::run);

    private CompletableFuture<JsonNode> answer(String node) {
        return answers.computeIfAbsent(node, name -> new CompletableFuture<>());
    }

    private void answers(String node, String... members) {
        ObjectNode view = Documents.object().put("node", node);
        List.of(members).forEach(view.putArray("members")::add);
        answer(node).complete(view);
    }

    private JsonNode collected(String... members) {
        return views.collect(List.of(members)).toCompletableFuture().join().path("views");
    }

    @Test
    void viewersShareOneRequestPerNodeAndDoNotWaitForItsEnd() {
        List<CompletionStage<ObjectNode>> viewers = Stream.generate(() -> views.collect(List.of("n1", "n2")))
                .limit(20)
                .toList();

        for (CompletionStage<ObjectNode> viewer : viewers) {
            assertThat(viewer)
                    .succeedsWithin(LONG)
                    .asString()
                    .contains("n2 does not answer n1", "on n1 has not answered");
        }
        assertThat(asked).containsExactly("n1", "n2");
    }

    @Test
    void asksTheMembersThatOnlyOtherNodesKnow() {
        answers("n1", "n1", "n2");
        answers("n2", "n2", "n3");
        answers("n3", "n3");

        assertThat(collected())
                .extracting(each -> each.at("/view/node").asText())
                .containsExactly("n1", "n2", "n3");
    }

    @Test
    void doesNotWaitAgainForANodeThatHasTimedOut() {
        NodeView node = new NodeView("n2", () -> {
            asked.add("n2");
            return asked.size() == 1 ? CompletableFuture.failedStage(new TimeoutException()) : answer("n2");
        });

        await().atMost(LONG).pollInterval(Duration.ofMillis(10)).until(() -> {
            assertThat(node.refresh()).isDone();
            return asked.size() == 2;
        });
        answers("n2");
        assertThat(node.document("n1", System.nanoTime() - LONG.toNanos())
                        .path("error")
                        .isNull())
                .isTrue();
    }

    @Test
    void concurrentRequestsShareAReportButLaterOnesDoNot() {
        List<CompletableFuture<ObjectNode>> begun = new ArrayList<>();
        SharedReport report = new SharedReport(() -> {
            begun.add(new CompletableFuture<>());
            return begun.get(begun.size() - 1);
        });

        assertThat(report.get()).isSameAs(report.get());
        begun.get(0).complete(Documents.object());
        assertThat(report.get()).isNotDone();
        assertThat(begun).hasSize(2);
    }
}
