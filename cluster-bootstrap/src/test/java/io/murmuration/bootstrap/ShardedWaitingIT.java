package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.bootstrap.Tally.Add;
import io.murmuration.bootstrap.Tally.CountOf;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Waits stay parked on real nodes while their shard moves and its leader stops. */
@Tag("slow")
@Tag("parallel")
final class ShardedWaitingIT {
    private static final Duration FOREVER = Duration.ofHours(1);
    private static final int HOSTS = 4;

    private final List<Integer> ports = FreePorts.take(HOSTS + 1);
    private final List<MurmurationNode> nodes = new ArrayList<>();
    private final List<ShardedService> services = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stopNodes() {
        nodes.stream().map(MurmurationNode::stop).toList().forEach(LocalNodes::result);
    }

    @Test
    void survivesAMoveAndAFailoverOnHostsAndAClient() {
        ShardedGroup<Tally> tally = ShardedGroup.of(
                        "tally",
                        Tally.machine(),
                        Add.class,
                        Add::origin,
                        ShardSettings.ofShards(1).withReplicationFactor(3))
                .routing(CountOf.class, CountOf::origin);
        for (int number = 0; number <= HOSTS; number++) {
            MurmurationNode node = start(number);
            services.add(number < HOSTS ? node.start(tally) : node.client(tally));
        }
        ShardedService client = services.get(HOSTS);
        result(client.ask(new Add("a"), LONG));
        List<CompletableFuture<Long>> afterMove = waitsFor(2);
        List<CompletableFuture<Long>> afterFailover = waitsFor(3);

        // A shard serves before its leader has reported to the map.
        String drained = await().atMost(LONG)
                .until(() -> shard().voters(), voters -> !voters.isEmpty())
                .get(0);
        Murmuration leaving = Murmuration.get(nodes.get(numberOf(drained)).system());
        await().atMost(LONG)
                .until(() -> result(client.admin().placement(LONG)).nodes().size() == HOSTS);
        result(client.admin().drain(drained, LONG));
        await().atMost(LONG).until(() -> leaving.replica(tally.groupName(0)).isEmpty());
        assertThat(afterMove).noneMatch(CompletableFuture::isDone);
        result(client.ask(new Add("a"), LONG));
        afterMove.forEach(wait -> assertThat(result(wait)).isEqualTo(2));

        Placement.Shard led = await().atMost(LONG)
                .until(
                        this::shard,
                        shard -> shard.leader() != null && shard.voters().contains(shard.leader()));
        int stopped = numberOf(String.valueOf(led.leader()));
        result(nodes.remove(stopped).stop());
        services.remove(stopped);
        assertThat(afterFailover.remove(stopped))
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(NotAppliedException.Closed.class);
        result(client.ask("third", new Add("a"), LONG));
        afterFailover.forEach(wait -> assertThat(result(wait)).isEqualTo(3));

        List<CompletableFuture<Long>> cancelled = waitsFor(4);
        await().atMost(LONG).until(() -> waiters() >= cancelled.size());
        cancelled.forEach(wait -> wait.cancel(false));
        await().atMost(LONG).until(() -> waiters() == 0);
    }

    private int waiters() {
        return nodes.stream()
                .mapToInt(node -> NodeMetrics.of(node.system()).waiters().get())
                .sum();
    }

    private List<CompletableFuture<Long>> waitsFor(long count) {
        return services.stream()
                .map(service -> service.await(new CountOf("a"), now -> now >= count, FOREVER))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private Placement.Shard shard() {
        return result(services.get(HOSTS).admin().placement(LONG)).shards().get(0);
    }

    private static int numberOf(String node) {
        return Integer.parseInt(node.substring(1));
    }

    private MurmurationNode start(int number) {
        MurmurationNode node = MurmurationNode.start(NodeConfig.load(
                "--node",
                "n" + number,
                "--members",
                "n0,n1,n2",
                "--addresses",
                IntStream.rangeClosed(0, HOSTS)
                        .mapToObj(each -> "n" + each + "=127.0.0.1:" + ports.get(each))
                        .collect(Collectors.joining(",")),
                "--data-dir",
                folder.resolve("n" + number).toString(),
                "-Dmurmuration.bootstrap.management=off"));
        nodes.add(node);
        return node;
    }
}
