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
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/** Runs a sharded service on a {@link DemoCluster}, and kills and verifies its members. Not thread-safe. */
public final class ShardedCluster implements AutoCloseable {
    private final JvmCluster jvms;
    private final DemoCluster cluster;
    private final MurmurationNode client;
    private final ShardedService service;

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
        String role = group.role().orElseThrow();
        cluster = new DemoCluster(jvms, "n", main, List.of("-Dpekko.cluster.roles=[" + role + "]"));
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

    /** Reads a route of the first node's admin API. */
    public InputStream get(String path) throws IOException {
        return cluster.get(path);
    }

    /** Throws unless all members of each shard have the same state, and their indices match their rows. */
    public void verify() {
        String[] arguments =
                cluster.command("verify", "--service", service.group()).toArray(String[]::new);
        JvmNode verify = jvms.node("verify", Tool.class, arguments).begin();
        if (verify.awaitExit(Calls.TIMEOUT) != 0) {
            throw new IllegalStateException("murmuration verify has failed." + verify.output());
        }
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
