package io.murmuration.examples.support;

import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.JvmChild;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import io.murmuration.tool.MurmurationCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Runs a sharded service on a {@link DemoCluster}, and kills, upgrades, restores and verifies its members. Not
 * thread-safe.
 */
public final class ShardedCluster implements AutoCloseable {
    private final JvmCluster jvms;
    private final DemoCluster cluster;
    private final ShardedGroup<?> group;
    private MurmurationNode client;
    private ShardedService service;
    private int commands;

    /**
     * Starts the nodes and the client.
     *
     * @param group has a role, so that the client gets no shards
     * @param main starts that service in a node's JVM
     * @param jvmOptions gives the options of the node with an index
     */
    public ShardedCluster(JvmCluster jvms, ShardedGroup<?> group, Class<?> main, IntFunction<List<String>> jvmOptions)
            throws IOException {
        this.jvms = jvms;
        this.group = group;
        String role = group.role().orElseThrow();
        cluster = new DemoCluster(jvms, "n", main, List.of("-Dpekko.cluster.roles=[" + role + "]"));
        start(jvmOptions);
    }

    private void start(IntFunction<List<String>> jvmOptions) {
        for (int index = 0; index < cluster.nodes().size(); index++) {
            cluster.begin(cluster.nodes().get(index), jvmOptions.apply(index).toArray(String[]::new));
        }
        cluster.nodes().forEach(node -> node.awaitReady(Calls.TIMEOUT));
        client = cluster.startClient();
        service = client.start(group);
    }

    public ShardedService service() {
        return service;
    }

    public void awaitBalance() {
        Calls.until("The shards are not balanced", this::placement, Placement::balanced);
    }

    public JvmNode killLeader(int shard) {
        Placement placement = Calls.until(
                "Shard " + shard + " has no leader",
                this::placement,
                now -> now.shards().get(shard).leader() != null);
        return kill(Objects.requireNonNull(placement.shards().get(shard).leader()));
    }

    private Placement placement() {
        return Calls.retried(service.admin()::placement);
    }

    public JvmNode kill(String name) {
        JvmNode node = cluster.nodes().get(cluster.members().indexOf(name));
        node.kill();
        return node;
    }

    /** Restarts one node after the other with other JVM options, each once {@code ok-to-stop} agrees. */
    public void deploy(IntFunction<List<String>> jvmOptions, Consumer<String> restarted) {
        for (int index = 0; index < cluster.nodes().size(); index++) {
            JvmNode node = cluster.nodes().get(index);
            awaitSuccess(beginRemote("ok-to-stop", node.name(), "--wait"));
            node.terminate();
            node.awaitExit(Calls.TIMEOUT);
            cluster.begin(node, jvmOptions.apply(index).toArray(String[]::new)).awaitReady(Calls.TIMEOUT);
            restarted.accept(node.name());
        }
    }

    /** Closes the client, and kills every node. */
    public void killAll() {
        client.close();
        cluster.nodes().forEach(JvmNode::kill);
    }

    /** Follows {@link #killAll}. */
    public void deleteData() throws IOException {
        for (JvmNode node : cluster.nodes()) {
            try (Stream<Path> files = Files.walk(node.folder())) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /**
     * Starts the restored nodes and a new client.
     *
     * @param printed the options that {@code murmuration undo} has printed for each node: its own data directory, and
     *     then system properties
     */
    public void startRestored(Map<String, List<String>> printed, IntFunction<List<String>> jvmOptions) {
        start(index -> {
            JvmNode node = cluster.nodes().get(index);
            List<String> options = printed.getOrDefault(node.name(), List.of());
            if (Collections.indexOfSubList(
                            options, List.of("--data-dir", node.folder().toString()))
                    != 0) {
                throw new IllegalStateException(node.name() + " cannot be started with " + options + ".");
            }
            return Stream.concat(
                            jvmOptions.apply(index).stream(), options.stream().skip(2))
                    .toList();
        });
    }

    /** Starts a {@code murmuration} command in its own JVM, with 256 MB of heap. */
    public JvmNode beginTool(String... arguments) {
        return jvms.node(arguments[0] + "-" + ++commands, Tool.class, arguments).begin();
    }

    /** Likewise, for a command that contacts the nodes. */
    public JvmNode beginRemote(String... arguments) {
        return beginTool(cluster.command(arguments).toArray(String[]::new));
    }

    /** Throws unless the command exits with 0. */
    public static void awaitSuccess(JvmNode command) {
        if (command.awaitExit(Calls.TIMEOUT) != 0) {
            throw new IllegalStateException("A murmuration command has failed." + command.output());
        }
    }

    /** Reads a route of the first node's admin API. */
    public InputStream get(String path) throws IOException {
        return cluster.get(path);
    }

    /** Throws unless all members of each shard have the same state, and their indices match their rows. */
    public void verify() {
        awaitSuccess(beginRemote("verify", "--service", service.group()));
    }

    @Override
    public void close() {
        client.close();
    }

    /** Runs the {@code murmuration} command, which needs picocli, until the demo exits. */
    static final class Tool {
        private Tool() {}

        public static void main(String[] arguments) {
            JvmChild.endWithParent();
            MurmurationCommand.main(arguments);
        }
    }
}
