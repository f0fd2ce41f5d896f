package io.murmuration.rocksdb;

import static io.murmuration.rocksdb.AccountsCluster.ask;
import static io.murmuration.rocksdb.AccountsCluster.require;
import static io.murmuration.rocksdb.LargestResultNode.ENTITY_CHARS;
import static io.murmuration.rocksdb.LargestResultNode.LONG;
import static io.murmuration.rocksdb.LargestResultNode.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A fold that reaches all of its limits at once, on three JVMs with fixed heaps. */
@Tag("slow")
@Tag("alone")
final class LargestResultIT {

    @Test
    void theLargestResultIsReplicatedRecoveredAndPurgedWithoutAnElection() throws Exception {
        JvmCluster jvms = JvmCluster.create();
        jvms.run(() -> {
            List<JvmNode> nodes = start(jvms);
            JvmNode leader = nodes.get(0);
            JvmNode follower = nodes.get(1);
            JvmNode late = nodes.get(2);
            require(leader, "fill 50");
            require(leader, "lead n1");
            require(leader, "fill 20");
            String term = ask(leader, "term");

            late.kill();
            assertThat(ask(leader, "fill 1")).isEqualTo("130000");
            assertThat(ask(leader, "append")).isEqualTo("null");
            assertCatchesUp(late);
            follower.kill();
            assertCatchesUp(follower);
            assertThat(ask(leader, "verify")).isEqualTo("3 agree");
            for (JvmNode node : nodes) {
                assertThat(journal(node)).anyMatch(file -> file.toFile().length() > 87 << 20);
                assertThat(holdsSecret(node)).isTrue();
            }

            assertThat(ask(leader, "clear")).isEqualTo("null");
            assertThat(ask(leader, "purge")).isEqualTo("3");
            for (JvmNode node : nodes) {
                assertThat(holdsSecret(node)).isFalse();
                assertThat(node.output()).doesNotContain("OutOfMemoryError");
            }
            assertThat(ask(leader, "term")).isEqualTo(term);
        });
    }

    private static List<JvmNode> start(JvmCluster jvms) {
        List<Integer> ports = FreePorts.take(3);
        for (String name : List.of("n1", "n2", "n3")) {
            jvms.node(
                            name,
                            LargestResultNode.class,
                            "--node",
                            name,
                            "--members",
                            "n1,n2,n3",
                            "--addresses",
                            "n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d".formatted(ports.toArray()),
                            "--data-dir",
                            jvms.folder(name).toString(),
                            "-Dpekko.cluster.seed-nodes=[]",
                            "-Dmurmuration.bootstrap.management=off",
                            // The entry stays in the journal after its snapshot, for the late node and the restart.
                            "-Dmurmuration.tail-bytes-max=96MiB",
                            "-Dmurmuration.entities.storage=disk")
                    .options(
                            "-Xms1g",
                            "-Xmx1g",
                            "-XX:+AlwaysPreTouch",
                            "-XX:-UseSerialGC",
                            "-XX:+UseG1GC",
                            "-Xlog:gc,safepoint:file=" + jvms.folder("gc-%p.log") + ":time",
                            "-Djava.io.tmpdir=" + jvms.folder(""));
        }
        jvms.startAll(LONG.multipliedBy(2));
        return jvms.nodes();
    }

    private static void assertCatchesUp(JvmNode stopped) {
        stopped.begin().awaitReady(LONG);
        assertThat(ask(stopped, "length")).isEqualTo(Integer.toString(ENTITY_CHARS + 1));
    }

    private static List<Path> journal(JvmNode node) {
        return LocalCluster.entries(node.folder().resolve("journal"), "");
    }

    private static boolean holdsSecret(JvmNode node) throws IOException {
        for (Path file : journal(node)) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
                return true;
            }
        }
        return false;
    }
}
