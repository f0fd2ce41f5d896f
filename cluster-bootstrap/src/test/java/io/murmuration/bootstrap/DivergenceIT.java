package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica that diverges from the other two stops itself and recovers with their state. */
@Tag("slow")
final class DivergenceIT {
    private static final Duration LONG = TallyNodes.LONG;
    /** Replicas compare every 4,096 entries. */
    private static final int MORE_THAN_ONE_ROUND = 4_200;

    private final JvmCluster cluster = JvmCluster.create();
    private final TallyNodes nodes =
            new TallyNodes(cluster, BlocksNode.class, "-Dmurmuration.snapshot-every-bytes=128KiB");

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void divergedReplicaStopsWithEvidenceAndIsReseededOnceItsFoldIsFixed() throws Exception {
        cluster.run(() -> {
            JvmNode odd = nodes.get(2);
            odd.options("-Dlot=" + Blocks.Lot.CLOCK);
            nodes.start();
            assertThat(TallyNodes.answer(nodes.get(1), "draw " + MORE_THAN_ONE_ROUND))
                    .isEqualTo("drawn");

            stopsItself(odd);
            for (JvmNode asker : nodes.all()) {
                assertThat(TallyNodes.answer(asker, "verify"))
                        .startsWith("[n1, n3] {n2=")
                        .contains("has diverged from the majority");
            }
            assertThat(TallyNodes.answer(nodes.get(3), "add beside")).isEqualTo("done 1");
            assertThat(TallyNodes.answer(odd, "add through-it"))
                    .as("a command needs no replica here")
                    .isEqualTo("done 1");
            Map<String, Long> right = TallyNodes.read(nodes.get(1));
            assertThat(TallyNodes.awaitEqual(nodes.others(odd))).isEqualTo(right);

            odd.kill();
            odd.options().start();
            await().atMost(LONG).until(() -> odd.printed().contains("has not been reseeded since"));
            assertThat(odd.ask("local").join()).as("after a restart").startsWith("!");
            odd.ask("reseed").join();
            await().atMost(LONG).until(() -> odd.printed().contains("state replaced"));
            assertThat(TallyNodes.awaitEqual(nodes.all())).isEqualTo(right);

            assertThat(TallyNodes.answer(nodes.get(1), "draw " + MORE_THAN_ONE_ROUND))
                    .isEqualTo("drawn");
            assertThat(TallyNodes.awaitEqual(nodes.all())).isEqualTo(TallyNodes.read(odd));
            assertThat(odd.printed()).doesNotContain("has diverged from the majority");
        });
    }

    private static void stopsItself(JvmNode odd) {
        String status =
                await().atMost(LONG).until(() -> odd.ask("status").join(), answer -> answer.contains("role=stopped"));
        assertThat(status)
                .contains(
                        "has diverged from the majority",
                        "its outcomes hash to",
                        "n1#",
                        "n2#",
                        "n3#",
                        "at or before index");
        assertThat(odd.printed()).contains("ERROR", "replica stops", "has diverged from the majority");
        assertThat(odd.ask("local").join()).as("it answers nothing wrong").startsWith("!");
    }
}
