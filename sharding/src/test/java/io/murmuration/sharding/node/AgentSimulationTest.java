package io.murmuration.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.sharding.Placement;
import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.placement.PlacementCommand.Drain;
import io.murmuration.sharding.placement.PlacementCommand.Leave;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Seeded runs of the placement machine and the agents. {@code -Dplacement.seeds=1..5000} runs more of them. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class AgentSimulationTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5", "n6");

    @Test
    void staysSafeUnderFaultsAndThenConvergesAndRests() {
        String[] range = System.getProperty("placement.seeds", "1..25").split("\\.\\.", -1);
        for (int seed = Integer.parseInt(range[0]); seed <= Integer.parseInt(range[1]); seed++) {
            try {
                new Run(seed).run();
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("-Dplacement.seeds=" + seed + ".." + seed + ": " + failure, failure);
            }
        }
    }

    @Test
    void neverCreatesAShardAgainWhoseDisksAreAllLost() {
        ModelCluster cluster = new ModelCluster(new Random(1), 4, false);
        ModelCluster.INITIAL.forEach(cluster::start);
        converge(cluster);

        for (String node : ModelCluster.INITIAL) {
            cluster.crash(node);
            cluster.group(2).disks.remove(node);
        }
        ModelCluster.INITIAL.forEach(cluster::start);
        IntStream.range(0, 600).forEach(tick -> cluster.tick());

        assertThat(cluster.group(2).disks.values()).hasSize(3).allMatch(disk -> disk.last == 0);
        assertThat(cluster.placement().balanced()).isFalse();
    }

    /** Runs until the map has been balanced for longer than any message is delayed, and nothing is written. */
    private static void converge(ModelCluster cluster) {
        int quiet = 0;
        for (int tick = 0; tick < 6_000 && quiet < 300; tick++) {
            long index = cluster.map.index;
            cluster.tick();
            quiet = index == cluster.map.index && cluster.map.timers.isEmpty() ? quiet + 1 : 0;
        }
        assertThat(cluster.placement().why()).as("%s", cluster.map.map).isNull();
        assertThat(quiet).as("ticks without a write or timer").isEqualTo(300);
    }

    private static final class Run {
        private final Random random;
        private final ModelCluster cluster;
        private final boolean zones;
        private ModelMap.@Nullable Stored backup;
        private @Nullable String gone;
        private boolean damaged;

        Run(int seed) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            zones = random.nextBoolean();
            cluster = new ModelCluster(random, 1 + random.nextInt(10), zones);
        }

        void run() {
            cluster.faulty = true;
            ModelCluster.INITIAL.forEach(cluster::start);
            for (int tick = 0; tick < 2_000; tick++) {
                if (random.nextInt(12) == 0) {
                    fault(NODES.get(random.nextInt(NODES.size())));
                }
                cluster.tick();
            }
            cluster.faulty = false;
            cluster.outsideCluster.clear();
            NODES.forEach(this::start);
            // A drain was accepted with the nodes of its time, so at most one is left in force.
            NODES.stream().skip(1).forEach(node -> cluster.map.apply(new Drain(node, false)));
            converge(cluster);
            checkGroups();
        }

        private void start(String node) {
            if (!node.equals(gone)) {
                cluster.start(node);
            }
        }

        private void fault(String node) {
            switch (random.nextInt(20)) {
                case 0, 1 -> cluster.crash(node);
                case 2 -> {
                    cluster.crash(node);
                    cluster.map.apply(new Leave(node));
                }
                case 3 -> cluster.map.apply(new Drain(node, random.nextBoolean()));
                case 4 -> cluster.redeliver();
                case 5 -> cluster.outageTicks = random.nextInt(20);
                case 6 -> {
                    if (!cluster.outsideCluster.remove(node)) {
                        cluster.outsideCluster.add(node);
                    }
                }
                case 7 -> loseDisk(node);
                case 8 -> changeByHand(node);
                case 9 -> recoverMap();
                default -> start(node);
            }
        }

        /** Raft tolerates the loss of a minority only. */
        private void loseDisk(String node) {
            boolean tolerated = cluster.groups.values().stream()
                    .allMatch(group ->
                            group.pending == null && group.intact(group.config).size() >= 3);
            if (tolerated && gone == null && cluster.map.map.allShardsExist()) {
                damaged = true;
                cluster.wipe(node);
                gone = random.nextInt(3) == 0 ? node : null;
            }
        }

        private void changeByHand(String node) {
            ModelGroup group = cluster.group(random.nextInt(cluster.groups.size()) - 1);
            SortedSet<String> voters = new TreeSet<>(group.config.voters().keySet());
            if (!damaged && voters.size() >= 3 && (voters.remove(node) || voters.add(node))) {
                group.request(MoveKind.REPLICA, List.copyOf(voters), null, outcome -> {});
            }
        }

        private void recoverMap() {
            if (backup != null && random.nextInt(3) == 0) {
                cluster.map.recover(backup);
                cluster.redeliver();
                cluster.processes.keySet().stream().findFirst().ifPresent(node -> {
                    cluster.crash(node);
                    cluster.start(node);
                });
                backup = null;
            } else if (backup == null && cluster.map.map.allShardsExist()) {
                backup = cluster.map.backup();
            }
        }

        /** The groups themselves must be as the map says. */
        private void checkGroups() {
            Placement placement = cluster.placement();
            cluster.groups.forEach((shard, group) -> {
                List<String> voters = cluster.map.map.shard(shard).voters();
                assertThat(group.intact(group.config)).hasSize(3).isEqualTo(voters);
                assertThat(group.config.voters()).hasSize(3);
                assertThat(group.config.learners()).isEmpty();
                assertThat(group.disks.keySet()).containsExactlyElementsOf(voters);
                assertThat(group.leader).isEqualTo(cluster.map.map.leader(cluster.map.map.shard(shard)));
            });
            assertThat(placement.nodes())
                    .noneMatch(node -> node.name().equals(gone))
                    .allMatch(node -> node.state() == Placement.NodeState.UP
                            || (node.state() == Placement.NodeState.DRAINED && node.replicas() == 0));
            var replicas = placement.nodes().stream()
                    .filter(node -> node.state() == Placement.NodeState.UP)
                    .mapToInt(Placement.Node::replicas)
                    .summaryStatistics();
            assertThat(zones || replicas.getMax() - replicas.getMin() <= 1)
                    .as("%s", placement)
                    .isTrue();
        }
    }
}
