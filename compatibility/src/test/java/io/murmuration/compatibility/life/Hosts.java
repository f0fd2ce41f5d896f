package io.murmuration.compatibility.life;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.bootstrap.MurmurationNode;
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

/** The names, ports and settings of a cluster in this JVM, whichever application runs on it. */
public final class Hosts {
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

    /** The place of one node. */
    public record Host(String name, Config settings) {
        /** Starts a node with the classes and the configuration of a release. */
        public MurmurationNode launch(ClassLoader loader, String configuration, Path directory) {
            Config config = ConfigFactory.parseMap(Map.of("murmuration.data-dir", directory.toString()))
                    .withFallback(ConfigFactory.parseString(configuration))
                    .withFallback(settings);
            ClassLoader own = Thread.currentThread().getContextClassLoader();
            Thread.currentThread().setContextClassLoader(loader);
            try {
                return MurmurationNode.start(config, System.err::println);
            } finally {
                Thread.currentThread().setContextClassLoader(own);
            }
        }

        String url() {
            return "http://127.0.0.1:" + settings.getInt("pekko.management.http.port");
        }
    }

    final String members;
    private final List<Host> all = new ArrayList<>();
    private final Path token;

    public Hosts(Path tokenFile, int size, String storage) throws IOException {
        this.token = Files.writeString(tokenFile, TOKEN);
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
            all.add(new Host("n" + n, NodeConfig.from(own.withFallback(ConfigFactory.parseString(SETTINGS)))));
        }
    }

    public List<Host> all() {
        return List.copyOf(all);
    }

    /** Runs a command with the URLs of all nodes. */
    public ToolRun admin(String line) {
        return ToolRun.of(line + " --token-file " + token + " --url "
                + all.stream().map(Host::url).collect(Collectors.joining(",")));
    }
}
