package io.murmuration.examples.shop.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.shop.Shop;
import io.murmuration.examples.support.DemoCluster;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Three nodes on 127.0.0.1, each in its own JVM, and a client in this one. Not thread-safe. */
final class Cluster implements AutoCloseable {
    static final ShardedGroup<?> SERVICE = Shop.service(3).onRole("shop");

    private final JvmCluster jvms;
    private final DemoCluster cluster;
    private final MurmurationNode client;
    private final ShardedService shop;

    Cluster(JvmCluster jvms, @Nullable SalesReport report) throws IOException {
        this.jvms = jvms;
        cluster = new DemoCluster(jvms, "n", DemoNode.class, List.of("-Dpekko.cluster.roles=[shop]"));
        cluster.nodes().forEach(node -> cluster.begin(node, "-Dshop.report=" + (report == null ? "" : report.url())));
        cluster.nodes().forEach(node -> node.awaitReady(Calls.TIMEOUT));
        client = cluster.startClient();
        shop = client.start(SERVICE);
    }

    ShardedService shop() {
        return shop;
    }

    Placement awaitBalance() {
        return Calls.until(
                "The shards are not balanced", () -> Calls.retried(shop.admin()::placement), Placement::balanced);
    }

    /** Kills the node that leads the first shard. */
    JvmNode killLeader() {
        Placement placement = Calls.until(
                "The first shard has no leader",
                () -> Calls.retried(shop.admin()::placement),
                now -> now.shards().get(0).leader() != null);
        return kill(Objects.requireNonNull(placement.shards().get(0).leader()));
    }

    /** Kills the node that runs the sales projection of the first shard. */
    JvmNode killProjection() {
        return kill(awaitProjection(false).get(0).path("node").asText());
    }

    private JvmNode kill(String name) {
        JvmNode node = cluster.nodes().get(cluster.members().indexOf(name));
        node.kill();
        return node;
    }

    /** Waits until the projection runs in every shard, and has no lag if it must be {@code current}. */
    List<JsonNode> awaitProjection(boolean current) {
        return Calls.until(
                "The sales projection does not keep up",
                this::projection,
                shards -> shards.size() == SERVICE.shards()
                        && shards.stream()
                                .allMatch(each -> each.path("state").asText().equals("running")
                                        && (!current || each.path("lag").asLong() == 0)));
    }

    private List<JsonNode> projection() {
        try {
            return new ObjectMapper()
                    .readTree(cluster.get("/murmuration/feeds"))
                    .findParents("lag");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Throws unless all members of each shard have the same state, and their indices match their rows. */
    void verify() {
        String[] arguments = cluster.command("verify", "--service", "shop").toArray(String[]::new);
        JvmNode verify = jvms.node("verify", DemoNode.class, arguments).begin();
        if (verify.awaitExit(Calls.TIMEOUT) != 0) {
            throw new IllegalStateException("murmuration verify has failed." + verify.output());
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
