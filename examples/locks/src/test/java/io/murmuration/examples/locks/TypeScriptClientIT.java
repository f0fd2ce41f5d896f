package io.murmuration.examples.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.examples.locks.FencedCounter.Write;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node.js processes use a client that is generated from the served OpenAPI document, against three JVMs. */
@Tag("slow")
final class TypeScriptClientIT {
    private static final Duration LONG = Duration.ofSeconds(90);
    private static final int CONTENDERS = 4;

    private final List<Integer> ports = FreePorts.take(6);
    private final List<String> urls =
            ports.subList(3, 6).stream().map(port -> "http://127.0.0.1:" + port).toList();
    private final List<Program> programs = new ArrayList<>();

    @TempDir
    private Path client;

    @AfterEach
    void stopPrograms() {
        programs.forEach(Program::close);
    }

    @Test
    void keepsALockSafeWhileTheLeaderIsKilledAndAHolderIsPaused() throws Exception {
        assumeTrue(isInstalled("node") && isInstalled("npm"), "Node.js and npm are needed.");
        try (JvmCluster cluster = JvmCluster.create();
                FencedCounter counter = new FencedCounter()) {
            addNodes(cluster);
            cluster.run(() -> {
                cluster.startAll(LONG);
                generateClient();
                List<Program> contenders = new ArrayList<>();
                for (int number = 0; number < CONTENDERS; number++) {
                    contenders.add(start("dist/contender.js", "c" + number, counter.url()));
                }
                long paused = injectFaults(cluster, counter, contenders.get(0));
                for (Program contender : contenders) {
                    contender.tell("stop");
                }
                for (Program contender : contenders) {
                    contender.requireExit(0);
                }
                List<String> log = List.of(ask(leader(cluster), "log").split(",", -1));
                requireFenced(counter, log, paused);
                requireGrowingTokens(contenders, log);
                requireAppliedOnce(contenders, log);
                electsAnotherLeaderWhenOneDies();
            });
        }
    }

    private static boolean isInstalled(String program) {
        return Stream.of(Objects.requireNonNull(System.getenv("PATH")).split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    private void addNodes(JvmCluster cluster) {
        String addresses = IntStream.range(0, 3)
                .mapToObj(number -> "n" + number + "=127.0.0.1:" + ports.get(number))
                .collect(Collectors.joining(","));
        for (int number = 0; number < 3; number++) {
            String name = "n" + number;
            cluster.node(
                    name,
                    AuditedNode.class,
                    "--node",
                    name,
                    "--members",
                    "n0,n1,n2",
                    "--addresses",
                    addresses,
                    "--data-dir",
                    cluster.folder(name).toString(),
                    "-Dmurmuration.http.port=" + ports.get(3 + number));
        }
    }

    private void generateClient() throws IOException, InterruptedException {
        for (String file : List.of("package.json", "package-lock.json", "tsconfig.json", "locks.ts", "elect.ts")) {
            Files.copy(Path.of("client", file), client.resolve(file));
        }
        Files.copy(Path.of("src/test/typescript/contender.ts"), client.resolve("contender.ts"));
        Program.run(client, 0, "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund");
        Path document = client.resolve("openapi.json");
        String served;
        try (InputStream in = URI.create(urls.get(0) + "/openapi.json").toURL().openStream()) {
            served = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        assertThat(served).doesNotContain("Expire");

        // The validator must be able to fail.
        Files.writeString(document, served.replace("\"responses\"", "\"answers\""));
        Program.run(client, 1, "npm", "run", "validate");
        Files.writeString(document, served);
        assertThat(Program.run(client, 0, "npm", "run", "validate")).contains("\"valid\": true");
        Program.run(client, 0, "npm", "run", "build");
    }

    private Program start(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("node"));
        command.addAll(List.of(arguments));
        command.addAll(urls);
        Program program = new Program(client, command);
        programs.add(program);
        return program;
    }

    /** Kills one leader under load, and the next while a holder is paused. Returns that holder's token. */
    private long injectFaults(JvmCluster cluster, FencedCounter counter, Program holder) throws Exception {
        awaitWrites(counter, 30);
        JvmNode first = leader(cluster);
        first.kill();
        awaitWrites(counter, 20);
        ask(first.start(), "ready");

        holder.tell("stall");
        await().atMost(LONG).until(() -> !holder.reported("stalled").isEmpty());
        holder.signal("STOP");
        leader(cluster).kill();
        awaitWrites(counter, 20);
        holder.tell("go");
        holder.signal("CONT");
        awaitWrites(counter, 20);
        return Long.parseLong(holder.reported("stalled").get(0));
    }

    private void awaitWrites(FencedCounter counter, int more) {
        int goal = counter.accepted.size() + more;
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(counter.accepted)
                        .as(() -> programs.stream().map(Program::output).collect(Collectors.joining("\n")))
                        .hasSizeGreaterThanOrEqualTo(goal));
    }

    private static JvmNode leader(JvmCluster cluster) {
        return await().atMost(LONG)
                .until(
                        () -> {
                            for (JvmNode node : cluster.nodes()) {
                                if (node.isRunning() && ask(node, "leads").equals("true")) {
                                    return List.of(node);
                                }
                            }
                            return List.<JvmNode>of();
                        },
                        found -> !found.isEmpty())
                .get(0);
    }

    private static String ask(JvmNode node, String request) throws Exception {
        return node.ask(request).get(LONG.toSeconds(), TimeUnit.SECONDS);
    }

    private static void requireFenced(FencedCounter counter, List<String> log, long paused) {
        assertThat(counter.accepted.stream().map(Write::value))
                .as("Each write adds one to the last, so no two holders have overlapped.")
                .containsExactlyElementsOf(LongStream.rangeClosed(1, counter.accepted.size())
                        .boxed()
                        .toList());
        assertThat(counter.accepted.stream().map(Write::token).toList())
                .isSorted()
                .doesNotHaveDuplicates()
                .doesNotContain(paused);
        assertThat(counter.refused)
                .as("Only a holder whose lease has expired meets a higher token.")
                .contains(paused)
                .allSatisfy(token -> assertThat(log).contains("expire " + token));
    }

    private static void requireGrowingTokens(List<Program> contenders, List<String> log) {
        for (Program contender : contenders) {
            List<Long> seen =
                    contender.reported("saw").stream().map(Long::valueOf).toList();
            assertThat(seen).hasSizeGreaterThan(10).isSorted().doesNotHaveDuplicates();
            List<String> held = contender.reported("acquired").stream()
                    .filter(line -> !line.startsWith("expired"))
                    .toList();
            assertThat(held)
                    .hasSizeGreaterThan(10)
                    .allSatisfy(line -> assertThat(log).contains("acquire " + line));
            assertThat(held.stream().map(line -> Long.valueOf(word(line, 0))).toList())
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    /** The fold has run once for each call, and a retry has got the result of the attempt that was applied. */
    private static void requireAppliedOnce(List<Program> contenders, List<String> log) {
        assertThat(reported(contenders, "lost").filter(status -> status.startsWith("20")))
                .hasSizeGreaterThan(50);
        assertThat(logged(log, "acquire", 2))
                .containsExactlyInAnyOrderElementsOf(reported(contenders, "acquired")
                        .map(line -> word(line, 1))
                        .toList());
        assertThat(logged(log, "renew", 1))
                .containsExactlyInAnyOrderElementsOf(reported(contenders, "renewed")
                        .map(line -> word(line, 0))
                        .toList());
        assertThat(logged(log, "release", 1))
                .containsExactlyInAnyOrderElementsOf(reported(contenders, "released")
                        .map(line -> word(line, 0))
                        .toList());
        reported(contenders, "released")
                .forEach(line -> assertThat(word(line, 1))
                        .as("The result of releasing " + line)
                        .isEqualTo(String.valueOf(!log.contains("expire " + word(line, 0)))));
    }

    private static Stream<String> reported(List<Program> contenders, String word) {
        return contenders.stream().flatMap(contender -> contender.reported(word).stream());
    }

    private static Stream<String> logged(List<String> log, String command, int position) {
        return log.stream().filter(line -> word(line, 0).equals(command)).map(line -> word(line, position));
    }

    private static String word(String line, int position) {
        return line.split(" ", -1)[position];
    }

    private void electsAnotherLeaderWhenOneDies() throws IOException {
        Program ann = start("dist/elect.js", "ann");
        await().atMost(LONG).untilAsserted(() -> assertThat(ann.output()).contains("ann leads"));
        Program bob = start("dist/elect.js", "bob");
        await().atMost(LONG).untilAsserted(() -> assertThat(bob.output()).contains("ann leads"));

        ann.close();

        await().atMost(LONG).untilAsserted(() -> assertThat(bob.output()).contains("bob leads"));
    }
}
