package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.awaitility.Awaitility.await;

import io.murmuration.Finding;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.dispatch.StarvationMonitor;
import io.murmuration.core.model.time.LostTime;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardAdmin;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes share a JVM, so one is only told that its timers are late. Chaos runs starve real processes. */
@Tag("slow")
final class StarvedNodeIT {
    record Add(String key) implements Command<Long> {}

    private static final ShardedGroup<Long> SERVICE = ShardedGroup.of(
            "counts",
            StateMachine.startingFrom(0L)
                    .fold(Add.class, (count, add) -> count + 1)
                    .covering(Add.class),
            Add.class,
            Add::key,
            ShardSettings.ofShards(3));

    private final List<MurmurationNode> nodes = new ArrayList<>();
    private final ScheduledExecutorService delays = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() {
        delays.shutdownNow();
        nodes.stream().map(MurmurationNode::stop).toList().forEach(LocalNodes::result);
    }

    @Test
    void aServiceReturnsALeadershipOnlyWhenTheNodeIsNoLongerStarved(@TempDir Path directory) {
        String addresses = "n1=127.0.0.1:%s,n2=127.0.0.1:%s,n3=127.0.0.1:%s"
                .formatted(FreePorts.take(3).toArray());
        for (String name : List.of("n1", "n2", "n3")) {
            nodes.add(MurmurationNode.start(NodeConfig.load(
                    "--node",
                    name,
                    "--members",
                    "n1,n2,n3",
                    "--addresses",
                    addresses,
                    "--data-dir",
                    directory.resolve(name).toString(),
                    "-Dmurmuration.bootstrap.management=off")));
        }
        ShardAdmin admin =
                nodes.stream().map(node -> node.start(SERVICE)).toList().get(0).admin();
        int shard = awaitBalanced(admin, 1).get(0);
        Replica<?> replica = Murmuration.get(nodes.get(2).system())
                .replica(SERVICE.groupName(shard))
                .orElseThrow();

        LostTime lost = StarvationMonitor.of(nodes.get(2).system()).lostTime();
        var _ = delays.scheduleWithFixedDelay(
                () -> lost.record(System.nanoTime() - LONG.toNanos(), System.nanoTime()),
                0,
                100,
                TimeUnit.MILLISECONDS);
        await().atMost(LONG)
                .until(() -> result(replica.explain()).findings().stream()
                        .anyMatch(finding -> finding.kind() == Finding.Kind.CPU_STARVED));
        // The first transfer may be undone before the placement group has learned of the starvation.
        await().atMost(LONG).during(Duration.ofSeconds(5)).until(() -> {
            boolean leads = replica.isLeader();
            if (leads) {
                result(admin.shard(shard).transferLeadership("n1", LONG));
            }
            return !leads;
        });
        awaitBalanced(admin, 0);

        delays.shutdownNow();
        awaitBalanced(admin, 1);
    }

    /** Waits until no move is planned and n3 leads this many shards, and returns their numbers. */
    private static List<Integer> awaitBalanced(ShardAdmin admin, int count) {
        return ledByN3(await().atMost(Duration.ofMinutes(3))
                .ignoreExceptions()
                .until(
                        () -> result(admin.placement(LONG)),
                        now -> now.balanced() && ledByN3(now).size() == count));
    }

    private static List<Integer> ledByN3(Placement placement) {
        return placement.shards().stream()
                .filter(shard -> "n3".equals(shard.leader()))
                .map(Placement.Shard::number)
                .toList();
    }
}
