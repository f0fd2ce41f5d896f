package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.machine.internal.FeedAccess;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmChild;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Corrects entities with {@code sql} and {@code send} under load, while the tool and a leader are killed. */
@Tag("slow")
final class PipelineIT {
    private static final int ENTITIES = 10_000;
    private static final Duration LONG = Duration.ofMinutes(3);

    /** The query selects all of them again, with other lines, after some have been corrected. */
    private static final String PIPELINE = """
            murmuration() { "$JAVA" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 %s "$@"; }
            murmuration sql --format jsonl "select _key as contact, calls + 9 as calls
                from entities where _partition <> 'load'" |
                murmuration send Credit - --run credit
            """.formatted(MurmurationCommand.class.getName());

    @TempDir
    Path root;

    private final List<Integer> ports = FreePorts.take(6);

    /** Runs a node of the service. */
    public static void main(String[] arguments) {
        MurmurationNode node = MurmurationNode.start(NodeConfig.load(arguments));
        ShardedService crm = node.start(Contacts.service(3));
        AtomicLong calls = new AtomicLong();
        JvmChild.ready("");
        JvmChild.serve(request -> switch (request) {
            case "create" -> CompletableFuture.supplyAsync(() -> create(crm), task -> new Thread(task).start());
            case "load" ->
                CompletableFuture.supplyAsync(
                        () -> {
                            call(crm, calls);
                            return "";
                        },
                        task -> new Thread(task).start());
            case "calls" -> CompletableFuture.completedFuture(calls.toString());
            case "leads" ->
                CompletableFuture.completedFuture("" + IntStream.range(0, 3).anyMatch(((FeedAccess) crm)::leads));
            default ->
                crm.query(new Contacts.WithCalls(Long.parseLong(request)), LONG).thenApply(count -> "" + count.value());
        });
    }

    private static String create(GroupClient crm) {
        for (int from = 0; from < ENTITIES; from += 200) {
            IntStream.range(from, from + 200)
                    .mapToObj(key -> crm.ask(new Contacts.Credit("t" + key % 50 + "/" + key, 1), LONG)
                            .toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return "";
    }

    /** Each command needs the one before, so the chain ends at the first that is lost or repeated. */
    private static void call(GroupClient crm, AtomicLong calls) {
        var _ = crm.ask("call-" + calls, new Contacts.Call("load/x", calls.get()), LONG)
                .whenComplete((reply, failure) -> {
                    if (failure == null) {
                        calls.set(reply);
                    }
                    call(crm, calls);
                });
    }

    @Test
    void eachEntityIsCorrectedOnce() throws Exception {
        JvmCluster cluster = JvmCluster.createIn(root);
        cluster.run(() -> {
            List<JvmNode> nodes = IntStream.range(0, 3)
                    .mapToObj(number -> node(cluster, number))
                    .toList();
            cluster.startAll(LONG);
            CommandRun.of("shards", "--wait", "--timeout=3m", "--url", urls()).exits(0);
            ask(nodes.get(2), "create");
            JvmNode victim = nodes.stream()
                    .filter(node -> ask(node, "leads").equals("true"))
                    .findFirst()
                    .orElseThrow();
            JvmNode survivor = nodes.get(victim == nodes.get(2) ? 1 : 2);
            ask(survivor, "load");

            Process first = pipeline();
            try {
                awaitOutcomes(2_000, first);
            } finally {
                kill(first);
            }
            assertThat(Long.parseLong(ask(survivor, "11"))).isBetween(2_000L, ENTITIES - 1L);

            Process second = pipeline();
            try {
                awaitOutcomes(5_000, second);
                victim.kill();
                assertThat(second.waitFor(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
            } finally {
                kill(second);
            }

            assertThat(Files.readString(root.resolve("printed")))
                    .contains("10,000 lines: 10,000 applied", "are not part of the run");
            assertThat(ask(survivor, "11")).isEqualTo("" + ENTITIES);
            long calls = Long.parseLong(ask(survivor, "calls"));
            await().atMost(LONG).until(() -> Long.parseLong(ask(survivor, "calls")) > calls + 10);
            assertThat(CommandRun.of(
                                    "entity",
                                    "get",
                                    "t1/1",
                                    "--url",
                                    urls(),
                                    "--token-file",
                                    Files.writeString(root.resolve("token"), AdminNodes.TOKEN))
                            .exits(0)
                            .out())
                    .contains("admin-token");
        });
    }

    private JvmNode node(JvmCluster cluster, int number) {
        String name = "n" + (number + 1);
        return cluster.node(
                name,
                PipelineIT.class,
                "--node",
                name,
                "--members",
                "n1,n2,n3",
                "--addresses",
                IntStream.range(0, 3)
                        .mapToObj(each -> "n" + (each + 1) + "=127.0.0.1:" + ports.get(each))
                        .collect(Collectors.joining(",")),
                "--data-dir",
                root.resolve(name).toString(),
                "-Dmurmuration.admin.token=" + AdminNodes.TOKEN,
                "-Dmurmuration.admin.commands=*",
                "-Dpekko.management.http.hostname=127.0.0.1",
                "-Dpekko.management.http.port=" + ports.get(3 + number));
    }

    private String urls() {
        return ports.subList(3, 6).stream()
                .map(port -> "http://127.0.0.1:" + port)
                .collect(Collectors.joining(","));
    }

    private static String ask(JvmNode node, String request) {
        return node.ask(request).orTimeout(LONG.toSeconds(), TimeUnit.SECONDS).join();
    }

    private Process pipeline() throws IOException {
        ProcessBuilder shell = new ProcessBuilder("bash", "--norc", "-c", PIPELINE)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(root.resolve("printed").toFile());
        shell.environment()
                .putAll(Map.of(
                        "JAVA",
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                        "CLASSPATH", System.getProperty("java.class.path"),
                        "MURMURATION_URL", urls(),
                        "MURMURATION_ADMIN_TOKEN", AdminNodes.TOKEN));
        return shell.start();
    }

    private void awaitOutcomes(int count, Process pipeline) throws IOException {
        Path results = root.resolve("credit.results.jsonl");
        await().atMost(LONG)
                .until(() -> !pipeline.isAlive()
                        || (Files.exists(results)
                                && Files.readString(results).split("\"applied\"", -1).length > count));
        assertThat(pipeline.isAlive())
                .as(Files.readString(root.resolve("printed")))
                .isTrue();
    }

    private static void kill(Process shell) throws InterruptedException {
        List<ProcessHandle> children = shell.descendants().toList();
        children.forEach(ProcessHandle::destroyForcibly);
        shell.destroyForcibly().waitFor();
        await().atMost(LONG).until(() -> children.stream().noneMatch(ProcessHandle::isAlive));
    }
}
