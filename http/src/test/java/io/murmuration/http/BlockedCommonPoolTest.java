package io.murmuration.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.actor.driver.NestedStages;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.tool.client.NodeClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import scala.concurrent.Promise;
import scala.jdk.javaapi.FutureConverters;

/** A node works while the application blocks every thread of the JDK's common pool, which may have only one. */
@Isolated
final class BlockedCommonPoolTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final int CONNECTIONS_MAX = 8;
    private static final String TOKEN = "a-token-for-the-blocked-common-pool";

    sealed interface Change {}

    record Add(long amount) implements Change, Command<Long> {}

    sealed interface Question {}

    record Sum() implements Question, Query<Long> {}

    private static final Group<Long> COUNTER = Group.of(
            "counter",
            StateMachine.startingFrom(0L)
                    .fold(Add.class, (sum, add) -> sum + add.amount())
                    .answering(Sum.class, (sum, question) -> sum)
                    .covering(Change.class, Question.class));

    private final int workers = ForkJoinPool.getCommonPoolParallelism();
    private final Semaphore release = new Semaphore(0);
    private final List<Integer> ports = FreePorts.take(2);
    private final URI management = URI.create("http://127.0.0.1:" + ports.get(1));
    private final CompletableFuture<String> failure = new CompletableFuture<>();
    private final HttpClient http = newClient();

    @BeforeEach
    void blockTheCommonPool() {
        for (int i = 0; i < workers; i++) {
            // The pool adds no thread for one that waits on a semaphore.
            ForkJoinPool.commonPool().execute(release::acquireUninterruptibly);
        }
        await().atMost(LONG).until(() -> release.getQueueLength() == workers);
    }

    @AfterEach
    void releaseTheCommonPool() {
        release.release(workers);
        http.shutdownNow();
    }

    @Test
    void aNodeStartsServesAndStops(@TempDir Path folder) throws Exception {
        try (MurmurationNode node = start(folder)) {
            Replica<Long> counter = node.start(COUNTER);
            assertThat(counter.ready()).succeedsWithin(LONG);
            HttpServer api =
                    HttpApi.of(node.system(), counter).command(Add.class).bind();

            HttpRequest ready = HttpRequest.newBuilder(management.resolve("/ready"))
                    .timeout(LONG)
                    .build();
            await().atMost(LONG)
                    .until(() -> http.send(ready, BodyHandlers.discarding()).statusCode() == 200);
            // A connection that has closed must make room for the next.
            for (int sum = 1; sum <= CONNECTIONS_MAX + 1; sum++) {
                assertThat(post(api.uri().resolve("/add"), "{\"amount\":1}")).isEqualTo("\"" + sum + "\"");
            }
            assertThat(post(management.resolve("/murmuration/drain"), "{\"group\":\"counter\"}"))
                    .contains("only voter");
            assertThat(new NodeClient(http, management, TOKEN)
                            .get("groups", LONG)
                            .toString())
                    .contains("counter");
            assertThat(api.stop()).succeedsWithin(LONG);
            assertThat(node.stop()).succeedsWithin(LONG);
        }
    }

    @Test
    void anEffectHandlerMayReturnAStageOfPekko() {
        Promise<String> reply = Promise.apply();
        var result = NestedStages.flatten(FutureConverters.asJava(reply.future()), Runnable::run);

        reply.success("sent");

        assertThat(result).isCompletedWithValue("sent");
    }

    @Test
    void aNodeReportsItsUnexpectedTermination(@TempDir Path folder) throws Exception {
        try (MurmurationNode node = start(folder)) {
            node.system().terminate();

            assertThat(failure).succeedsWithin(LONG).asString().contains("terminated unexpectedly");
        }
    }

    /** On another thread, because a start that hangs ignores interrupts. */
    private MurmurationNode start(Path folder) throws Exception {
        var config = NodeConfig.load(
                "-Dmurmuration.node=n1",
                "-Dmurmuration.members.0=n1",
                "-Dmurmuration.addresses.n1=127.0.0.1:" + ports.get(0),
                "-Dmurmuration.data-dir=" + folder,
                "-Dmurmuration.admin.token=" + TOKEN,
                "-Dmurmuration.http.port=0",
                "-Dmurmuration.http.requests-max=2",
                "-Dmurmuration.http.waiters-max=2",
                "-Dpekko.http.server.max-connections=" + CONNECTIONS_MAX,
                "-Dmurmuration.bootstrap.management=on",
                "-Dpekko.management.http.hostname=127.0.0.1",
                "-Dpekko.management.http.port=" + management.getPort(),
                "-Dpekko.cluster.periodic-tasks-initial-delay=100ms",
                "-Dpekko.cluster.leader-actions-interval=100ms");
        return CompletableFuture.supplyAsync(
                        () -> MurmurationNode.start(config, failure::complete), task -> new Thread(task).start())
                .get(LONG.toSeconds(), TimeUnit.SECONDS);
    }

    /** Sends the body in chunks, which the server has to collect, and on a connection of its own. */
    private String post(URI uri, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(uri)
                .timeout(LONG)
                .header("Authorization", "Bearer " + TOKEN)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(json.getBytes(UTF_8))))
                .build();
        try (HttpClient once = newClient()) {
            HttpResponse<String> response = once.send(request, BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isIn(200, 202);
            return response.body();
        }
    }

    private static HttpClient newClient() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }
}
