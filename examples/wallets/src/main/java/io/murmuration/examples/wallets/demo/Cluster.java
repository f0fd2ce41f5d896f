package io.murmuration.examples.wallets.demo;

import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.RemoteClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.support.DemoCluster;
import io.murmuration.examples.wallets.Wallet;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Three nodes on 127.0.0.1, each in its own JVM, and a client in this one. Not thread-safe. */
final class Cluster implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(3);

    private final DemoCluster cluster;
    private final List<JvmNode> nodes;
    private final Set<JvmNode> expected = new HashSet<>();
    private @Nullable MurmurationNode client;

    /** The nodes are named by the prefix and a number. None is started yet. */
    Cluster(JvmCluster jvms, String prefix, List<String> settings) throws IOException {
        cluster = new DemoCluster(jvms, prefix, DemoNode.class, settings);
        nodes = cluster.nodes();
    }

    List<JvmNode> nodes() {
        return nodes;
    }

    /** Starts all nodes, and returns the client. */
    RemoteClient start() {
        nodes.forEach(cluster::begin);
        client = cluster.startClient();
        nodes.forEach(this::awaitStart);
        return Murmuration.get(client.system()).client(Group.of("wallets", Wallet.machine()), cluster::members);
    }

    void kill(JvmNode node) {
        expected.remove(node);
        node.kill();
    }

    /** Starts a killed node, which must not bootstrap another group if its directory is empty. */
    void restart(JvmNode node) {
        awaitStart(cluster.begin(node, "-Dmurmuration.bootstrap-mode=never"));
    }

    private void awaitStart(JvmNode node) {
        node.awaitReady(START);
        expected.add(node);
    }

    void requireRunning() {
        for (JvmNode node : expected) {
            if (!node.isRunning()) {
                throw new IllegalStateException(node.name() + " has exited with " + node.awaitExit(START) + ".");
            }
        }
    }

    /** Returns a {@link DemoNode}'s answer, which starts with {@code !} if it has none now. */
    static String ask(JvmNode node, String question) {
        return node.ask(question)
                .exceptionally(failure -> "!" + failure)
                .completeOnTimeout("!no answer", 15, TimeUnit.SECONDS)
                .join();
    }

    List<JvmNode> inRole(String role) {
        return nodes.stream().filter(node -> ask(node, "role").equals(role)).toList();
    }

    String status() {
        return nodes.stream()
                .map(node -> node.name() + " " + (node.isRunning() ? ask(node, "status") : "down"))
                .collect(Collectors.joining("; "));
    }

    /** Returns the arguments of a {@code murmuration} command for the running nodes. */
    List<String> remoteCommand(String command, Duration timeout, String... more) {
        List<String> arguments = new ArrayList<>(cluster.command(command, "--group", "wallets"));
        arguments.addAll(List.of("--timeout", timeout.toSeconds() + "s"));
        arguments.addAll(List.of(more));
        return arguments;
    }

    List<String> restoreCommand(Path backup, JvmNode node) {
        List<String> arguments = new ArrayList<>(List.of("restore", backup.toString(), "--node", node.name()));
        arguments.addAll(
                List.of("--data-dir", node.folder().toString(), "--members", String.join(",", cluster.members())));
        return arguments;
    }

    /** Deletes the data directory of a node that is not running. */
    static void wipe(JvmNode node) {
        try (Stream<Path> files = Files.exists(node.folder()) ? Files.walk(node.folder()) : Stream.empty()) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills the nodes. Their files and output remain. */
    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
        nodes.stream().filter(JvmNode::isRunning).forEach(this::kill);
    }
}
