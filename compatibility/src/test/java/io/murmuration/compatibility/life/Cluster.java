package io.murmuration.compatibility.life;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Finding;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The nodes, their files, and the command-line tool. */
final class Cluster implements AutoCloseable {

    private static final String TOKEN = "0123456789abcdef0123456789abcdef";

    /** With Pekko's defaults, joining and leaving the cluster take seconds. */
    private static final String SETTINGS = """
            murmuration.ask-timeout = 2m
            murmuration.election-timeout = 1s
            murmuration.metrics.enabled = off
            murmuration.journal.segment-bytes = 1MiB
            pekko.jvm-shutdown-hooks = off
            pekko.cluster.seed-node-timeout = 1s
            pekko.cluster.periodic-tasks-initial-delay = 100ms
            pekko.cluster.leader-actions-interval = 200ms
            pekko.remote.artery.advanced.shutdown-flush-timeout = 50ms
            """;

    final List<Node> nodes = new ArrayList<>();
    private final Path directory;
    private final Path token;
    private final String members;
    private Path data;
    private int paths;

    Cluster(Path directory, int size, String storage, Builds builds, Targets targets) throws IOException {
        this.directory = directory;
        this.token = Files.writeString(newPath("token"), TOKEN);
        this.data = Files.createDirectory(newPath("data"));
        List<Integer> ports = FreePorts.take(2 * size);
        this.members = IntStream.rangeClosed(1, size).mapToObj(n -> "n" + n).collect(Collectors.joining(","));
        String addresses = IntStream.rangeClosed(1, size)
                .mapToObj(n -> "n" + n + "=127.0.0.1:" + ports.get(n - 1))
                .collect(Collectors.joining(","));
        for (int n = 1; n <= size; n++) {
            Config own = ConfigFactory.parseMap(Map.of(
                    "murmuration.node", "n" + n,
                    "murmuration.members", members,
                    "murmuration.addresses", addresses,
                    "murmuration.admin.token", TOKEN,
                    "murmuration.entities.storage", storage,
                    "pekko.management.http.port", ports.get(size + n - 1)));
            nodes.add(new Node(
                    "n" + n, NodeConfig.from(own.withFallback(ConfigFactory.parseString(SETTINGS))), builds, targets));
        }
    }

    Path newPath(String name) {
        return directory.resolve(++paths + "-" + name);
    }

    /** The parent of the data directories that are in use. */
    Path data() {
        return data;
    }

    void run(Node node, Release release) {
        node.run(release, data.resolve(node.name));
    }

    void runAll(Release release) {
        nodes.forEach(node -> run(node, release));
    }

    /** Runs a command with the URLs of all nodes. */
    ToolRun admin(String line) {
        return ToolRun.of(line + " --token-file " + token + " --url "
                + nodes.stream().map(Node::url).collect(Collectors.joining(",")));
    }

    Path backup() {
        Path backup = newPath("backup");
        admin("backup --service " + Application.NAME + " --out " + backup).succeeds();
        return backup;
    }

    /** Stops the nodes, and gives each a new data directory. */
    void restore(Path backup, String options) throws IOException {
        close();
        data = Files.createDirectory(newPath("data"));
        nodes.forEach(
                node -> restore(backup, options, node, data.resolve(node.name)).succeeds());
    }

    ToolRun restore(Path backup, String options, Node node, Path into) {
        return ToolRun.of("restore " + backup + options + " --data-dir " + into + " --node " + node.name + " --members "
                + members);
    }

    List<Finding> findings() {
        return nodes.stream()
                .flatMap(node -> node.findings().stream())
                .distinct()
                .toList();
    }

    @Override
    public void close() {
        nodes.stream().map(Node::stop).toList().forEach(Waits::join);
    }
}
