package io.murmuration.examples.bank.node;

import com.typesafe.config.Config;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.bootstrap.admin.ConsoleRoutes;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.fleet.NodeSpec;
import io.murmuration.examples.bank.fleet.Ports;
import io.murmuration.examples.bank.http.BankServer;
import io.murmuration.examples.bank.http.OriginGuard;
import io.murmuration.examples.bank.http.PageRoutes;
import io.murmuration.examples.bank.ledger.Ledger;
import io.murmuration.examples.bank.ledger.ShardLedger;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.jspecify.annotations.Nullable;

/**
 * A node of the bank: a Murmuration node with the group or the sharded service {@code bank}, and the HTTP interface to
 * it.
 */
public final class BankNode {
    private static final String GROUP = "bank";

    private final MurmurationNode node;

    /** Fails if the other nodes run the bank with another number of shards. */
    private final CompletionStage<Void> ready;

    private BankNode(MurmurationNode node, CompletionStage<Void> ready) {
        this.node = node;
        this.ready = ready;
    }

    /** Starts the node of this process, without a launcher or further origins. */
    public static BankNode start(NodeSpec self, List<String> members, Path dir) {
        return start(self, members, dir, List.of(), null);
    }

    /**
     * Starts the node of this process.
     *
     * @param self its name and ports
     * @param members the name and address of each initial member, as {@code name=host:port}; with discovery, the name
     *     is enough for other nodes
     * @param dir the data directory; the node uses the subdirectory of its name
     * @param origins the origins that may write, besides the node's own
     * @param launcher the page of the {@code bank up} that started this node, or null
     * @return the running node, with its HTTP port bound
     * @throws FleetException if a port is taken or the directory cannot be used
     */
    public static BankNode start(
            NodeSpec self, List<String> members, Path dir, List<String> origins, @Nullable URI launcher) {
        Path data = dir.resolve(self.id());
        MurmurationNode node = startNode(self, members, List.of(), dir, 0);
        Replica<Ledger> bank = node.start(Group.of(GROUP, Ledger.machine(Ledger.QUOTED_IDS)));
        OriginGuard guard = new OriginGuard(self.host(), origins);
        PageRoutes page = new PageRoutes(ConsoleRoutes.of(node).group(GROUP), launcher, self.httpPort());
        serve(
                node,
                self,
                BankServer.bind(node.system(), bank, self.host(), self.httpPort(), new DiskUse(data), guard, page));
        return new BankNode(node, CompletableFuture.completedStage(null));
    }

    /**
     * Starts the node of this process as part of a sharded bank. The other parameters are those of {@link #start}.
     *
     * @param shards the number of shards
     * @param address this node's remoting address if it joins the bank, or null if it is an initial member
     * @return the running node, with its HTTP port bound
     * @throws FleetException if a port is taken or the directory cannot be used
     */
    public static BankNode startSharded(
            int shards,
            NodeSpec self,
            @Nullable String address,
            List<String> members,
            Path dir,
            List<String> origins,
            @Nullable URI launcher) {
        ShardedGroup<ShardLedger> definition = ShardLedger.service(shards);
        Path data = dir.resolve(self.id());
        List<String> joining = address == null ? List.of() : List.of(self.id() + "=" + address);
        MurmurationNode node = startNode(self, members, joining, dir, shards);
        ShardedService bank = node.start(ShardLedger.service(shards, Ledger.QUOTED_IDS));
        OriginGuard guard = new OriginGuard(self.host(), origins);
        PageRoutes page =
                new PageRoutes(ConsoleRoutes.of(node).group(definition.placementGroup()), launcher, self.httpPort());
        serve(
                node,
                self,
                BankServer.bindSharded(
                        node.system(), bank, self.host(), self.httpPort(), new DiskUse(data), guard, page));
        return new BankNode(node, bank.ready());
    }

    private static MurmurationNode startNode(
            NodeSpec self, List<String> members, List<String> joining, Path dir, int shards) {
        Path data = dir.resolve(self.id());
        StoredShards.require(data, shards);
        Ports.requireFree(List.of(self));
        try {
            Files.createDirectories(dir);
        } catch (IOException e) {
            throw new FleetException(
                    "The directory " + dir + " cannot be used (" + e + "); choose another with" + " --dir.");
        }
        return MurmurationNode.start(config(self, members, joining, data));
    }

    private static void serve(MurmurationNode node, NodeSpec self, CompletionStage<BankServer> binding) {
        try {
            BankServer server = binding.toCompletableFuture().join();
            CoordinatedShutdown.get(node.system())
                    .addTask(CoordinatedShutdown.PhaseServiceUnbind(), "bank-http", server::stop);
        } catch (CompletionException e) {
            throw new FleetException(
                    self.url() + " cannot be bound (" + e.getCause() + "); change the port with" + " --http-port.");
        }
    }

    private static Config config(NodeSpec self, List<String> members, List<String> joining, Path data) {
        String names = members.stream().map(member -> member.split("=", -1)[0]).collect(Collectors.joining(","));
        List<String> addresses =
                members.stream().filter(member -> member.contains("=")).toList();
        Config config = NodeConfig.load(
                "--node",
                self.id(),
                "--members",
                names,
                "--addresses",
                Stream.concat(addresses.stream(), joining.stream()).collect(Collectors.joining(",")),
                "--data-dir",
                data.toAbsolutePath().toString(),
                "-Dpekko.management.http.hostname=" + self.host(),
                "-Dpekko.management.http.port=" + self.managementPort());
        if (addresses.size() < members.size()
                && config.getString("murmuration.bootstrap.discovery.method").equals("static")) {
            throw new FleetException("Not all of the members " + members + " have an address; give each as"
                    + " n1=127.0.0.1:25521, or set MURMURATION_DISCOVERY or MURMURATION_CONTACT_POINTS.");
        }
        return config;
    }

    /**
     * Waits until the node has ended, for whatever reason.
     *
     * @throws FleetException if it stopped because the other nodes have another number of shards
     */
    public void awaitEnd() {
        try {
            ready.toCompletableFuture().join();
        } catch (CompletionException refused) {
            node.close();
            throw new FleetException(String.valueOf(
                    Objects.requireNonNullElse(refused.getCause(), refused).getMessage()));
        }
        node.system().getWhenTerminated().toCompletableFuture().join();
    }
}
