package io.murmuration.http;

import static io.murmuration.http.Wire.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.http.Counters.Add;
import io.murmuration.http.Counters.Change;
import io.murmuration.http.Counters.Question;
import io.murmuration.http.Counters.Reached;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Callers lose responses and retry on other nodes while the leader goes away, and each command is applied once. */
@Tag("slow")
final class FailoverIT {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String TOKEN = "Authorization: Bearer alice";

    private final List<Integer> remoting = FreePorts.take(4);
    private final List<MurmurationNode> nodes = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private final Map<Integer, String> replies = new ConcurrentHashMap<>();
    private final AtomicInteger keys = new AtomicInteger();
    private final AtomicBoolean running = new AtomicBoolean(true);
    private final ExecutorService callers = Executors.newCachedThreadPool();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        callers.shutdownNow();
        nodes.stream()
                .map(MurmurationNode::stop)
                .toList()
                .forEach(stop -> stop.toCompletableFuture().join());
    }

    @Test
    void onReplicasAndARemoteClient() throws Exception {
        List<Replica<Counters>> replicas = new ArrayList<>();
        for (int n = 1; n <= 3; n++) {
            MurmurationNode node = start(n);
            replicas.add(node.start(Group.of("counters", Counters.machine())));
            serve(node, replicas.get(n - 1));
        }
        MurmurationNode remote = start(4);
        serve(remote, remote.client("counters", Change.class, Question.class));
        int leader = await().atMost(LONG)
                .until(
                        () -> IntStream.range(0, 3)
                                .filter(n -> replicas.get(n).isLeader())
                                .findFirst()
                                .orElse(-1),
                        found -> found >= 0);

        appliesEachKeyOnceWhileStopping(leader, 3);
    }

    @Test
    void onAShardedService() throws Exception {
        ShardedGroup<Counters> definition = ShardedGroup.of(
                        "counters",
                        Counters.machine(),
                        Change.class,
                        Change::name,
                        ShardSettings.ofShards(2).withReplicationFactor(3))
                .routing(Question.class, Question::name);
        for (int n = 1; n <= 3; n++) {
            MurmurationNode node = start(n);
            serve(node, node.start(definition));
        }

        appliesEachKeyOnceWhileStopping(0, 1);
    }

    private void appliesEachKeyOnceWhileStopping(int stopped, int watching) throws Exception {
        List<Future<?>> load = IntStream.range(0, 4)
                .<Future<?>>mapToObj(n -> callers.submit(this::call))
                .toList();
        await().atMost(LONG).until(() -> replies.size() >= 30);
        try (Wire waiter = new Wire(ports.get(watching))) {
            waiter.send("GET", "/reached?name=sum&goal=1000000", "", TOKEN);

            nodes.get(stopped).close();

            int before = replies.size();
            await().atMost(LONG).until(() -> replies.size() >= before + 30);
            running.set(false);
            for (Future<?> caller : load) {
                caller.get();
            }
            int count = keys.get();
            assertThat(replies.values())
                    .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, count)
                            .mapToObj(n -> "\"" + n + "\"")
                            .toList());
            replies.forEach((key, reply) -> assertThat(retry(key, key + 2)).isEqualTo(reply));
            Wire.post(ports.get(watching), "/add", add("sum", 1_000_000), TOKEN);
            assertThat(waiter.receive().summary()).isEqualTo("200 \"" + (1_000_000 + count) + "\"");
        }
    }

    private void call() {
        while (running.get()) {
            int key = keys.incrementAndGet();
            try (Wire lost = new Wire(ports.get(key % ports.size()))) {
                lost.send("POST", "/add", add("sum", 1), TOKEN, "Idempotency-Key: " + key);
            } catch (IOException down) {
                // The retry is then the first attempt.
            }
            replies.put(key, retry(key, key + 1));
        }
    }

    private String retry(int key, int firstNode) {
        AtomicInteger node = new AtomicInteger(firstNode);
        Wire.Reply reply = await().atMost(LONG)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> Wire.post(
                                ports.get(node.getAndIncrement() % ports.size()),
                                "/add",
                                add("sum", 1),
                                TOKEN,
                                "Idempotency-Key: " + key),
                        answer -> answer.status() != 503 && answer.status() != 504);
        assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        return reply.body();
    }

    private MurmurationNode start(int n) {
        List<String> options = new ArrayList<>(List.of(
                "--node",
                "n" + n,
                "--members",
                "n1,n2,n3",
                "--data-dir",
                folder.resolve("n" + n).toString(),
                "-Dmurmuration.bootstrap.management=off",
                "-Dmurmuration.http.port=0"));
        for (int each = 1; each <= Math.max(3, n); each++) {
            options.add("-Dmurmuration.addresses.n" + each + "=127.0.0.1:" + remoting.get(each - 1));
        }
        MurmurationNode node = MurmurationNode.start(NodeConfig.load(options.toArray(String[]::new)));
        nodes.add(node);
        return node;
    }

    private void serve(MurmurationNode node, GroupClient client) {
        ports.add(HttpApi.of(node.system(), client)
                .command(Add.class)
                .queryUntil(Reached.class, Optional::isPresent)
                .bearerTokens(Optional::of)
                .bind()
                .port());
    }
}
