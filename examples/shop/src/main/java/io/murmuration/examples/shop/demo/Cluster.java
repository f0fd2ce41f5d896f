package io.murmuration.examples.shop.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.examples.shop.Shop;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Three nodes on 127.0.0.1, each in its own JVM, and a client in this one. Not thread-safe. */
final class Cluster implements AutoCloseable {
    static final ShardedGroup<?> SERVICE = Shop.service(3).onRole("shop");

    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");

    private final JvmCluster jvms;
    private final List<JvmNode> nodes = new ArrayList<>();
    private final List<Integer> managementPorts = FreePorts.take(MEMBERS.size());
    private final String addresses = Stream.concat(MEMBERS.stream(), Stream.of("demo"))
            .map(name -> name + "=127.0.0.1:" + FreePorts.take(1).get(0))
            .collect(Collectors.joining(","));
    private final Path tokenFile;
    private final MurmurationNode client;
    private final ShardedService shop;

    Cluster(JvmCluster jvms, @Nullable SalesReport report) throws IOException {
        this.jvms = jvms;
        String token = UUID.randomUUID().toString();
        tokenFile = Files.writeString(jvms.folder("token"), token);
        Path tokens = Files.writeString(jvms.folder("tokens"), "demo admin " + token + "\n");
        // RocksDB unpacks its library there, and a killed JVM does not delete it.
        String temporary = "-Djava.io.tmpdir=" + Files.createDirectories(jvms.folder("tmp"));
        for (String name : MEMBERS) {
            String[] options = options(
                    name,
                    "--data-dir",
                    jvms.folder(name).toString(),
                    "--tokens-file",
                    tokens.toString(),
                    "-Dpekko.cluster.roles=[shop]",
                    "-Dmurmuration.bootstrap.management=on",
                    "-Dpekko.management.http.port=" + managementPorts.get(nodes.size()));
            nodes.add(jvms.node(name, DemoNode.class, options)
                    .options(temporary, "-Dshop.report=" + (report == null ? "" : report.url()))
                    .begin());
        }
        nodes.forEach(node -> node.awaitReady(Calls.TIMEOUT));
        client = MurmurationNode.start(NodeConfig.load(options("demo", "-Dmurmuration.bootstrap.storage=off")));
        shop = client.start(SERVICE);
    }

    private String[] options(String name, String... more) {
        return Stream.concat(
                        Stream.of("--node", name, "--members", String.join(",", MEMBERS), "--addresses", addresses),
                        Stream.of(more))
                .toArray(String[]::new);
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
        JvmNode leader = nodes.get(MEMBERS.indexOf(placement.shards().get(0).leader()));
        leader.kill();
        return leader;
    }

    /** Kills the node that runs the sales projection of the first shard. */
    JvmNode killProjection() {
        JvmNode owner = nodes.get(
                MEMBERS.indexOf(awaitProjection(false).get(0).path("node").asText()));
        owner.kill();
        return owner;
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
            URLConnection feeds = URI.create("http://127.0.0.1:" + managementPorts.get(0) + "/murmuration/feeds")
                    .toURL()
                    .openConnection();
            feeds.setRequestProperty("Authorization", "Bearer " + Files.readString(tokenFile));
            return new ObjectMapper().readTree(feeds.getInputStream()).findParents("lag");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Throws unless all members of each shard have the same state, and their indices match their rows. */
    void verify() {
        String urls =
                managementPorts.stream().map(port -> "http://127.0.0.1:" + port).collect(Collectors.joining(","));
        JvmNode verify = jvms.node(
                        "verify",
                        DemoNode.class,
                        "verify",
                        "--service",
                        "shop",
                        "--url",
                        urls,
                        "--token-file",
                        tokenFile.toString())
                .begin();
        if (verify.awaitExit(Calls.TIMEOUT) != 0) {
            throw new IllegalStateException("murmuration verify has failed." + verify.output());
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
