package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes restart from, and catch up with, a log that is twice as large as their heap. */
@Tag("slow")
final class LongLogIT {
    private static final int COMMAND_BYTES = 100_000;
    private static final int COMMANDS = 2_000;

    private final JvmCluster cluster = JvmCluster.create();
    private final TallyNodes nodes = new TallyNodes(
            cluster,
            BlocksNode.class,
            "-Dmurmuration.snapshot-every-bytes=1GiB",
            "-Dmurmuration.log-bytes-max=4GiB",
            "-Dmurmuration.watch-bytes-max=0");

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void theLogIsReadBackFromTheJournal() throws Exception {
        cluster.run(() -> {
            List<JvmNode> writers = nodes.others(nodes.get(3));
            writers.forEach(node -> node.options("-Xmx6g"));
            nodes.start();
            await().atMost(TallyNodes.LONG)
                    .until(() -> TallyNodes.status(nodes.get(1), "featureLevel") == FeatureLevel.LATEST);
            nodes.get(3).kill();
            TallyNodes.answer(nodes.get(1), "flood 8 " + COMMAND_BYTES);
            await().atMost(TallyNodes.LONG).until(() -> TallyNodes.status(nodes.get(1), "applied") > COMMANDS);
            TallyNodes.answer(nodes.get(1), "ebb");
            Map<String, Long> tally = TallyNodes.awaitEqual(writers);
            writers.forEach(
                    node -> assertThat(TallyNodes.status(node, "snapshot")).isZero());

            writers.forEach(JvmNode::kill);
            nodes.all().forEach(node -> node.options("-Xmx96m"));
            nodes.start();

            assertThat(TallyNodes.read(nodes.get(3))).isEqualTo(tally);
            assertThat(TallyNodes.awaitEqual(nodes.all())).isEqualTo(tally);
            nodes.all().forEach(node -> assertThat(node.output()).doesNotContain("OutOfMemoryError"));
        });
    }
}
