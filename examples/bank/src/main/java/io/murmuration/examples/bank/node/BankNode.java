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
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.jspecify.annotations.Nullable;

/** A node of the bank: a Murmuration node with one group, {@code bank}, and the HTTP interface to it. */
public final class BankNode {
    private static final String GROUP = "bank";

    private final MurmurationNode node;

    private BankNode(MurmurationNode node) {
        this.node = node;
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
        Ports.requireFree(List.of(self));
        Path data = dir.resolve(self.id());
        try {
            Files.createDirectories(dir);
        } catch (IOException e) {
            throw new FleetException(
                    "The directory " + dir + " cannot be used (" + e + "); choose another with" + " --dir.");
        }
        MurmurationNode node = MurmurationNode.start(config(self, members, data));
        Replica<Ledger> bank = node.start(Group.of(GROUP, Ledger.machine()));
        OriginGuard guard = new OriginGuard(self.host(), origins);
        PageRoutes page = new PageRoutes(ConsoleRoutes.of(node).group(GROUP), launcher, self.httpPort());
        try {
            BankServer server = BankServer.bind(
                            node.system(), bank, self.host(), self.httpPort(), new DiskUse(data), guard, page)
                    .toCompletableFuture()
                    .join();
            CoordinatedShutdown.get(node.system())
                    .addTask(CoordinatedShutdown.PhaseServiceUnbind(), "bank-http", server::stop);
        } catch (CompletionException e) {
            throw new FleetException(
                    self.url() + " cannot be bound (" + e.getCause() + "); change the port with" + " --http-port.");
        }
        return new BankNode(node);
    }

    private static Config config(NodeSpec self, List<String> members, Path data) {
        String names = members.stream().map(member -> member.split("=", -1)[0]).collect(Collectors.joining(","));
        List<String> addresses =
                members.stream().filter(member -> member.contains("=")).toList();
        Config config = NodeConfig.load(
                "--node",
                self.id(),
                "--members",
                names,
                "--addresses",
                String.join(",", addresses),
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

    /** Waits until the node has ended, for whatever reason. */
    public void awaitEnd() {
        node.system().getWhenTerminated().toCompletableFuture().join();
    }
}
