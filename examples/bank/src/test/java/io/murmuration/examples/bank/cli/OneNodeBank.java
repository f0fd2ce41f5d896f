package io.murmuration.examples.bank.cli;

import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.bootstrap.admin.ConsoleRoutes;
import io.murmuration.examples.bank.http.BankServer;
import io.murmuration.examples.bank.http.OriginGuard;
import io.murmuration.examples.bank.http.PageRoutes;
import io.murmuration.examples.bank.ledger.ShardCommand;
import io.murmuration.examples.bank.ledger.ShardLedger;
import io.murmuration.examples.bank.ledger.ShardQuery;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A real sharded bank of four shards in this JVM, with one replica each. */
final class OneNodeBank implements AutoCloseable {
    private static final Duration WITHIN = Duration.ofSeconds(40);

    private final MurmurationNode node;
    private final ShardedService service;
    private final BankServer server;

    OneNodeBank(Path dir) {
        node = startNode(dir);
        service = node.start(ShardedGroup.of(
                        "bank",
                        ShardLedger.machine(),
                        ShardCommand.class,
                        ShardCommand::account,
                        ShardSettings.ofShards(4).withReplicationFactor(1))
                .routing(ShardQuery.OfAccount.class, ShardQuery.OfAccount::account));
        OriginGuard guard = new OriginGuard("127.0.0.1", List.of());
        PageRoutes page = new PageRoutes(ConsoleRoutes.of(node).group("bank-placement"), null, 0);
        server = join(BankServer.bindSharded(node.system(), service, "127.0.0.1", 0, () -> 0, guard, page));
        join(service.ready());
    }

    static MurmurationNode startNode(Path dir) {
        return MurmurationNode.start(NodeConfig.load(
                "--node",
                "n1",
                "--members",
                "n1",
                "--addresses",
                "n1=127.0.0.1:" + FreePorts.take(1).get(0),
                "--data-dir",
                dir.resolve("n1").toString(),
                "-Dmurmuration.bootstrap.management=off",
                // With Pekko's defaults, joining and leaving the cluster take seconds.
                "-Dpekko.cluster.periodic-tasks-initial-delay=100ms",
                "-Dpekko.cluster.leader-actions-interval=100ms",
                "-Dpekko.jvm-shutdown-hooks=off"));
    }

    String url() {
        return "http://127.0.0.1:" + server.address().getPort();
    }

    /** Keeps transfers pending until the result is closed. */
    AutoCloseable pauseDeliveries() {
        UUID id = UUID.randomUUID();
        join(service.admin().pauseDeliveries(id, Duration.ofMinutes(5), WITHIN));
        return () -> join(service.admin().resumeDeliveries(id, WITHIN));
    }

    static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(WITHIN.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void close() {
        join(server.stop());
        node.close();
    }
}
