package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.ReadyCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes run a healthy group and one whose fold has a fault. Only n3 has strict readiness. */
@Tag("slow")
final class ReadinessIT {
    private static final String ALL = "n1,n2,n3";

    @TempDir
    private Path root;

    private final Map<String, MurmurationNode> running = new TreeMap<>();
    private final List<Replica<Long>> faulty = new ArrayList<>();
    private final CompletableFuture<Long> released = new CompletableFuture<>();
    private AdminNodes nodes;

    @AfterEach
    void stop() {
        released.complete(1L);
        nodes.close();
    }

    @Test
    void aFoldThatThrowsEverywhereFailsOnlyTheStrictCheck() throws IOException {
        start(node -> () -> {
            throw new ArithmeticException("A test.");
        });
        nodes.run(ALL, "ok-to-stop n1 --wait").exits(0);

        var _ = add();

        awaitProblems();
        staysReady("n1", "n2");
        nodes.run("n1", "status").exits(1);
    }

    @Test
    void aFoldThatHangsCostsOnlyTheNodesThatOthersCanReplace() throws IOException {
        CompletableFuture<Long> second = released.copy();
        start(node -> node.equals("n1") ? released::join : second::join);

        var _ = add();
        awaitProblems();
        await().during(Duration.ofSeconds(8)).atMost(LONG).until(this::ready, List.of("n1", "n2")::equals);

        second.complete(1L);
        staysReady("n2", "n3");
    }

    @Test
    void nodesWithMoreCommandsThanTheyCanFoldStayReady() throws IOException {
        start(node -> () ->
                released.copy().completeOnTimeout(1L, 50, TimeUnit.MILLISECONDS).join());

        List<CompletableFuture<Long>> calls =
                Stream.generate(this::add).limit(160).toList();

        await().atMost(LONG).until(() -> {
            assertThat(ready()).contains("n1", "n2");
            return calls.stream().allMatch(CompletableFuture::isDone);
        });
    }

    private void start(Function<String, LongSupplier> fold) throws IOException {
        nodes = new AdminNodes(root, ALL);
        for (String name : ALL.split(",", -1)) {
            MurmurationNode node = nodes.start(name, "-Dmurmuration.bootstrap.strict-readiness=" + name.equals("n3"));
            running.put(name, node);
            node.start(counter("healthy"));
            faulty.add(node.start(counter("faulty", fold.apply(name))));
        }
        nodes.run(ALL, "status --wait").exits(0);
        await().atMost(LONG).until(() -> ready().size() == 3);
    }

    private CompletableFuture<Long> add() {
        return faulty.get(0).ask(new AdminNodes.Add(1), LONG).toCompletableFuture();
    }

    private void awaitProblems() {
        await().atMost(LONG)
                .until(() -> faulty.stream()
                        .allMatch(replica -> result(replica.status()).problem() != null));
    }

    private void staysReady(String... names) {
        await().during(Duration.ofSeconds(4)).atMost(LONG).until(this::ready, List.of(names)::equals);
    }

    private List<String> ready() {
        Map<String, CompletionStage<Boolean>> answers = new TreeMap<>();
        running.forEach(
                (name, node) -> answers.put(name, new ReadyCheck(node.system().classicSystem()).get()));
        return answers.keySet().stream()
                .filter(name -> result(answers.get(name)))
                .toList();
    }
}
