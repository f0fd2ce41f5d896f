package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node does not run the queries of callers that have left. */
final class CancellationTest {
    private final Gate gate = new Gate();
    private final List<HttpServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        gate.close();
        servers.forEach(server -> server.stop().toCompletableFuture().join());
    }

    private int serve(GroupClient client) {
        HttpServer server = TestNode.empty(client, "")
                .command(Gate.Add.class)
                .query(Gate.SumOf.class)
                .query(Gate.Sums.class)
                .bind();
        servers.add(server);
        return server.port();
    }

    @Test
    void aClosedConnectionCancelsQueuedQueriesButNoCommand() throws IOException {
        List<GroupClient> clients = List.of(
                TestNode.NODE.start(Group.of("left", gate.machine())),
                TestNode.NODE.start(ShardedGroup.of(
                        "left-shards", gate.machine(), ShardSettings.ofShards(2).withReplicationFactor(1))));
        List<Wire> queries = new ArrayList<>();
        List<Wire> commands = new ArrayList<>();
        clients.forEach(client -> client.ready().toCompletableFuture().join());
        clients.forEach(client -> gate.block(client, "a"));
        for (GroupClient client : clients) {
            int port = serve(client);
            for (String path : List.of("/sum-of?key=a", "/sum-of?key=a&wait=0", "/sums?prefix=a")) {
                queries.add(new Wire(port).send("GET", path, "").halfClose());
            }
            commands.add(new Wire(port)
                    .send("POST", "/add", "{\"key\":\"a\",\"padding\":\"\"}")
                    .halfClose());
        }
        for (Wire query : queries) {
            try (query) {
                Wire.Reply reply = query.receive();
                assertThat(reply.summary()).isEqualTo("503 unavailable not-applied");
                assertThat(reply.body()).contains("closed its half");
            }
        }

        // The thread that has sent a response still has to pass the cancellation on.
        for (HttpServer server : servers) {
            try (Wire later = new Wire(server.port())) {
                assertThat(later.send("GET", "/missing", "").receive().summary())
                        .startsWith("404");
            }
        }
        gate.close();

        for (Wire command : commands) {
            try (command) {
                assertThat(command.receive().summary()).isEqualTo("200 \"1\"");
            }
        }
        for (GroupClient client : clients) {
            assertThat(client.query(new Gate.SumOf("a"), Gate.LONG)).succeedsWithin(Gate.LONG);
        }
        assertThat(gate.ran).as("only the last query of each client").hasSize(clients.size());
    }

    @Test
    void aHalfClosedCallerGetsAnAnswerThatComesQuickly() throws IOException {
        CompletableFuture<Long> answer = CompletableFuture.completedFuture(7L);
        HttpServer server = TestNode.api(new Spy(TestNode.COUNTERS, (method, real) -> answer).client(), "")
                .bind();
        servers.add(server);
        try (Wire wire = new Wire(server.port())) {
            assertThat(wire.send("GET", "/value-of?name=a", "")
                            .halfClose()
                            .receive()
                            .summary())
                    .isEqualTo("200 \"7\"");
        }
    }

    @Test
    void aCancellationReachesTheNodeThatWouldAnswer(@TempDir Path directory) {
        var _ = TestNode.NODE.start(Group.of("left-remote", gate.machine()));
        MurmurationNode other = MurmurationNode.start(NodeConfig.load(
                "-Dmurmuration.node=web",
                "-Dmurmuration.members.0=n1",
                "-Dmurmuration.addresses.n1="
                        + TestNode.NODE.system().settings().config().getString("murmuration.addresses.n1"),
                "-Dmurmuration.addresses.web=127.0.0.1:" + FreePorts.take(1).get(0),
                "-Dmurmuration.data-dir=" + directory,
                "-Dmurmuration.bootstrap.management=off"));
        try {
            GroupClient remote = other.client("left-remote", Gate.Add.class, Gate.Sent.class);
            gate.block(remote, "a");
            CompletableFuture<Long> query =
                    remote.query(new Gate.SumOf("cancelled"), Gate.LONG).toCompletableFuture();
            CompletableFuture<?> versioned = remote.awaitChange(new Gate.SumOf("versioned"), null, Gate.LONG);
            awaitEarlierMessages(remote);

            query.cancel(false);
            versioned.cancel(false);
            awaitEarlierMessages(remote); // A wait takes one more step at its own Gateway.
            awaitEarlierMessages(remote);
            gate.close();

            assertThat(remote.awaitChange(new Gate.SumOf("last"), null, Gate.LONG))
                    .succeedsWithin(Gate.LONG);
            // The first query may have been sent again while the nodes connected.
            assertThat(gate.ran).filteredOn(key -> !key.equals("a")).containsOnly("last");
        } finally {
            gate.close();
            other.stop().toCompletableFuture().join();
        }
    }

    /** The member declines a query that it does not know without asking its Machine. */
    private static void awaitEarlierMessages(GroupClient remote) {
        assertThat(remote.query(new Gate.Unknown(), Gate.LONG))
                .failsWithin(Gate.LONG)
                .withThrowableThat()
                .withCauseInstanceOf(NotAppliedException.QueryFailed.class);
    }
}
