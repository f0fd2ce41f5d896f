package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reseed, compaction and restart on the embedded snapshot store and on Pekko's. JdbcJournalIT runs the same check. */
@Tag("slow")
final class SnapshotStoresIT {

    @Test
    void aReseededNodeKeepsItsSnapshot() throws Exception {
        try (JvmCluster cluster = JvmCluster.create()) {
            TallyNodes nodes =
                    new TallyNodes(cluster, BlocksNode.class, "-Dmurmuration.tail-bytes-max=0", TallyNodes.LINKS);
            nodes.get(3)
                    .options(
                            "-Dmurmuration.snapshot-plugin=pekko.persistence.snapshot-store.local",
                            "-Dpekko.persistence.snapshot-store.local.dir=" + cluster.folder("local-snapshots"));
            cluster.run(() -> {
                nodes.start();
                reseedsCompactsAndRestarts(nodes, List.of(nodes.get(2), nodes.get(3)));
                assertThat(cluster.folder("local-snapshots")).isNotEmptyDirectory();
                nodes.all().forEach(TallyNodes::awaitLink);
            });
        }
    }

    /** Each of these nodes then restarts without any other, so its state can only come from its own store. */
    static void reseedsCompactsAndRestarts(TallyNodes nodes, List<JvmNode> reseeded) {
        for (JvmNode node : reseeded) {
            assertThat(TallyNodes.answer(node, "add before-reseed")).startsWith("done");
            TallyNodes.awaitEqual(nodes.all());
            long applied = TallyNodes.status(node, "applied");
            node.ask("snapshot").join();
            await().atMost(TallyNodes.LONG).until(() -> TallyNodes.status(node, "snapshot") >= applied);
            node.ask("reseed").join();
            await().atMost(TallyNodes.LONG).until(() -> node.printed().contains("state replaced"));
        }
        Map<String, Long> tally = TallyNodes.awaitEqual(nodes.all());
        nodes.all().forEach(JvmNode::terminate);
        nodes.all().forEach(TallyNodes::awaitTerminated);

        for (JvmNode node : reseeded) {
            node.start();
            await().atMost(TallyNodes.LONG).until(() -> TallyNodes.status(node, "snapshot") > 0);
            assertThat(TallyNodes.awaitEqual(List.of(node))).containsKey("before-reseed");
            node.kill();
        }
        nodes.start();
        assertThat(TallyNodes.read(reseeded.get(0))).isEqualTo(tally);
    }
}
