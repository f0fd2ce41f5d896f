package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.TallyNodes.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNetwork;
import io.murmuration.testkit.jvm.JvmNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Partitions three real nodes, over links and over Artery with TLS. */
@Tag("extended")
final class PartitionIT {
    private static final String GONE = "(the process of the leader is gone)";

    @Test
    void faultsApplyToLinks() throws Exception {
        try (JvmCluster cluster = JvmCluster.create()) {
            TallyNodes nodes = new TallyNodes(cluster, TallyNodes.LINKS);
            cluster.run(() -> {
                // sample partition begins
                JvmNetwork network = cluster.network(); // before any node starts
                cluster.startAll(Duration.ofMinutes(2));
                JvmNode leader = awaitLeader(nodes);

                network.isolate(leader.name());
                assertThat(leader.ask("add lost 1s").join()).doesNotStartWith("done");
                assertThat(add(nodes.others(leader).get(0))).startsWith("done");

                network.heal();
                assertThat(add(leader)).startsWith("done");
                // sample partition ends

                assertThat(TallyNodes.awaitEqual(nodes.all())).containsEntry("a", 3L);
                assertThat(nodes.all()).noneMatch(node -> node.printed().contains(GONE));
                delayAndBlock(network, nodes);
            });
        }
    }

    @Test
    void faultsApplyToArteryWithTlsAndFailoverStaysFast(@TempDir Path directory) throws Exception {
        try (JvmCluster cluster = JvmCluster.create()) {
            JvmNetwork network = cluster.network();
            TestAuthority authority = new TestAuthority("ca");
            TallyNodes nodes = new TallyNodes(cluster);
            for (JvmNode node : nodes.all()) {
                node.options(authority.issue(directory, node.name()).options().toArray(String[]::new));
            }
            cluster.run(() -> {
                nodes.start();
                assertThat(add(nodes.get(1))).isEqualTo("done 1");
                JvmNode old = nodes.leader(nodes.all());
                List<JvmNode> majority = nodes.others(old);

                network.partition(List.of(old.name()));
                CompletableFuture<String> lost = old.ask("add lost 1s");
                assertThat(add(majority.get(0))).isEqualTo("done 2");
                assertThat(lost.join()).matches("(not-applied|unknown) .*");
                assertThat(nodes.leader(majority)).isNotSameAs(old);
                network.heal(old.name());
                assertThat(TallyNodes.awaitEqual(nodes.all())).containsEntry("a", 2L);
                assertThat(nodes.all()).noneMatch(node -> node.printed().contains(GONE));

                JvmNode leader = nodes.leader(nodes.all());
                leader.kill();
                assertThat(add(nodes.others(leader).get(0))).isEqualTo("done 3");
                assertThat(nodes.others(leader)).anyMatch(node -> node.printed().contains(GONE));
                assertThat(nodes.all()).allMatch(node -> node.printed().contains("Loaded the TLS certificate"));
            });
        }
    }

    /** Waits for a leader that has a link to each follower, so that it would commit if links escaped a fault. */
    private static JvmNode awaitLeader(TallyNodes nodes) {
        assertThat(add(nodes.get(1))).isEqualTo("done 1");
        JvmNode leader = nodes.leader(nodes.all());
        await().atMost(LONG)
                .until(() -> leader.printed()
                                .lines()
                                .filter(line -> line.contains("Opened a TCP link with "))
                                .map(line -> line.substring(line.indexOf("Opened")))
                                .distinct()
                                .count()
                        == 2);
        return leader;
    }

    private static void delayAndBlock(JvmNetwork network, TallyNodes nodes) {
        Duration delay = Duration.ofMillis(50);
        network.delay(delay);
        JvmNode leader = nodes.leader(nodes.all());
        long start = System.nanoTime();
        assertThat(add(leader)).isEqualTo("done 4");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(delay.multipliedBy(2));
        network.heal();

        // A follower that cannot answer still receives the leader's entries, but cannot submit a command.
        TallyNodes.awaitEqual(nodes.all());
        leader = nodes.leader(nodes.all());
        JvmNode mute = nodes.others(leader).get(0);
        nodes.others(mute).forEach(other -> network.block(mute.name(), other.name()));
        assertThat(add(leader)).isEqualTo("done 5");
        await().atMost(LONG).until(() -> mute.ask("local").join().contains("a=5"));
        assertThat(mute.ask("add mute 0.5s").join()).matches("(not-applied|unknown) .*");
        assertThat(TallyNodes.read(leader)).doesNotContainKey("mute");
        network.heal();
        assertThat(add(mute)).isEqualTo("done 6");
    }

    private static String add(JvmNode node) {
        return node.ask("add a " + LONG.toSeconds() + "s").join();
    }
}
