package io.murmuration.projection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.tool.LocalCli;
import io.murmuration.tool.MurmurationCommand;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Real nodes in this JVM. The one after the members is for a client. */
final class Nodes implements AutoCloseable {
    static final Duration LONG = Duration.ofMinutes(2);
    private static final String TOKEN = "0123456789abcdef0123456789abcdef";

    private final Path folder;
    private final int members;
    private final List<Integer> ports;
    private final List<Integer> managementPorts;
    private final Map<Integer, MurmurationNode> running = new HashMap<>();

    Nodes(Path folder, int members) {
        this.folder = folder;
        this.members = members;
        this.ports = FreePorts.take(members + 1);
        this.managementPorts = FreePorts.take(members + 1);
    }

    static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(LONG.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    MurmurationNode start(int n, String storage, String... more) {
        stop(n);
        List<String> options = new ArrayList<>(List.of(
                "--node",
                "n" + n,
                "--members",
                IntStream.rangeClosed(1, members).mapToObj(at -> "n" + at).collect(Collectors.joining(",")),
                "--data-dir",
                directory(n).toString(),
                "-Dmurmuration.bootstrap.management=on",
                "-Dmurmuration.admin.token=" + TOKEN,
                "-Dpekko.management.http.hostname=127.0.0.1",
                "-Dpekko.management.http.port=" + managementPorts.get(n - 1),
                "-Dpekko.cluster.seed-node-timeout=1s",
                "-Dmurmuration.http.port=0",
                "-Dmurmuration.tail-bytes-max=0",
                // With Pekko's defaults, joining and leaving the cluster take seconds.
                "-Dpekko.cluster.periodic-tasks-initial-delay=100ms",
                "-Dpekko.cluster.gossip-interval=200ms",
                "-Dpekko.cluster.leader-actions-interval=100ms",
                "-Dpekko.remote.artery.advanced.shutdown-flush-timeout=50ms",
                "-Dmurmuration.entities.storage=" + storage));
        IntStream.range(0, ports.size())
                .forEach(at -> options.add("-Dmurmuration.addresses.n" + (at + 1) + "=127.0.0.1:" + ports.get(at)));
        options.addAll(List.of(more));
        running.put(n, MurmurationNode.start(NodeConfig.load(options.toArray(String[]::new))));
        return node(n);
    }

    MurmurationNode node(int n) {
        return running.get(n);
    }

    Path directory(int n) {
        return folder.resolve("n" + n);
    }

    String url(int n) {
        return "http://127.0.0.1:" + managementPorts.get(n - 1);
    }

    String get(int n, String path) throws IOException {
        URLConnection connection = URI.create(url(n) + path).toURL().openConnection();
        connection.setRequestProperty("Authorization", "Bearer " + TOKEN);
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    /** Runs the command line against the first node. */
    String admin(int exitCode, String line) throws IOException {
        return LocalCli.exits(exitCode, line + connection());
    }

    String adminInNewJvm(int exitCode, String line) throws IOException {
        return cliInNewJvm(exitCode, line + connection());
    }

    private String connection() throws IOException {
        return " --url " + url(1) + " --token-file " + Files.writeString(folder.resolve("token"), TOKEN);
    }

    static String cliInNewJvm(int exitCode, String line) throws IOException {
        return run(exitCode, java(MurmurationCommand.class.getName(), line.split(" ")));
    }

    static List<String> java(String main, String... words) {
        return Stream.concat(
                        Stream.of(
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-Xmx512m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                main),
                        Stream.of(words))
                .toList();
    }

    static String run(int exitCode, List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as("%s", printed).isEqualTo(exitCode);
        return printed;
    }

    void stop(int n) {
        Optional.ofNullable(running.remove(n)).ifPresent(MurmurationNode::close);
    }

    @Override
    public void close() {
        running.values().stream().map(MurmurationNode::stop).toList().forEach(Nodes::join);
        running.clear();
    }
}
