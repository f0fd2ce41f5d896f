package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeOptions;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nodes n1 to n4 in the test's JVM, each with a management port and the same admin token. */
final class AdminNodes implements AutoCloseable {
    static final Duration LONG = Duration.ofSeconds(50);
    static final String TOKEN = "test-token";

    record Add(long amount) implements Command<Long> {}

    private final Path root;
    private final String members;
    private final List<Integer> ports = FreePorts.take(8);
    private final Map<String, MurmurationNode> running = new HashMap<>();

    AdminNodes(Path root, String members) throws IOException {
        this.root = root;
        this.members = members;
        Files.writeString(tokenFile(), TOKEN + "\n");
    }

    /** A counter whose fold multiplies each amount by a factor, which lets one replica diverge without a reply. */
    static Group<Long> counter(String name, LongSupplier factor) {
        return Group.of(
                name,
                StateMachine.startingFrom(0L)
                        .on(Add.class, (sum, add, meta) -> Applied.of(sum + add.amount() * factor.getAsLong(), 0L))
                        .covering(Add.class));
    }

    static Group<Long> counter(String name) {
        return counter(name, () -> 1);
    }

    MurmurationNode start(String name, String... options) {
        MurmurationNode node = new NodeOptions(name, members, root.resolve(name))
                .addresses(ports.subList(0, 4))
                .with("-Dmurmuration.admin.token=" + TOKEN, "-Dpekko.cluster.seed-nodes=[]")
                .with("-Dpekko.remote.artery.advanced.shutdown-flush-timeout=50ms")
                .with("-Dpekko.management.http.hostname=127.0.0.1", "-Dpekko.management.http.port=" + port(name))
                .with(options)
                .start();
        running.put(name, node);
        return node;
    }

    /** An option for {@link #start} with which the nodes form a Pekko cluster. */
    String seedOption() {
        return "-Dpekko.cluster.seed-nodes=[\"pekko://murmuration@127.0.0.1:" + ports.get(0) + "\"]";
    }

    void stop(String name) {
        running.remove(name).close();
    }

    int port(String name) {
        return ports.get(3 + Integer.parseInt(name.substring(1)));
    }

    /** The URLs of a comma-separated list of nodes. */
    String url(String names) {
        return Stream.of(names.split(","))
                .map(name -> "http://127.0.0.1:" + port(name))
                .collect(Collectors.joining(","));
    }

    Path tokenFile() {
        return root.resolve("token");
    }

    /** Runs a command against these nodes, with the token. */
    CommandRun run(String names, String command, Object... more) {
        List<Object> all = new ArrayList<>(List.of(command.split(" ")));
        all.addAll(List.of(more));
        all.addAll(List.of("--url", url(names), "--token-file", tokenFile()));
        return CommandRun.of(all.toArray());
    }

    /** Runs a command that a message names against these nodes; see {@link Remedies#commandIn}. */
    CommandRun follow(String names, String message, String beginning, Object... values) {
        return run(names, Remedies.commandIn(message, beginning, values));
    }

    /** Waits until these nodes explain something with this text, and returns its line. */
    String awaitFinding(String names, String text) {
        return await().atMost(LONG)
                .until(
                        () -> run(names, "explain")
                                .out()
                                .lines()
                                .filter(line -> line.contains(text))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    static <T> T result(CompletionStage<T> stage) {
        assertThat(stage).succeedsWithin(LONG);
        return stage.toCompletableFuture().join();
    }

    @Override
    public void close() {
        running.values().stream().map(MurmurationNode::stop).toList().forEach(AdminNodes::result);
    }
}
