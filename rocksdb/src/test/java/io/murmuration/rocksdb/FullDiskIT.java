package io.murmuration.rocksdb;

import static io.murmuration.rocksdb.AccountsCluster.ask;
import static io.murmuration.rocksdb.AccountsCluster.require;
import static io.murmuration.rocksdb.Balances.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fills a small volume that holds only one node's {@code tables}. It is mounted in that process's own namespace. */
@Tag("slow")
@Tag("parallel")
final class FullDiskIT {

    private static final String MOUNT = "mount -t tmpfs -o size=128m tables \"$0\" && exec \"$@\"";
    private static final String FULL = "No space left on device";

    @Test
    void aFullVolumeStopsOnlyItsReplicaWhichCatchesUpOnceThereIsRoom() throws Exception {
        try (JvmCluster jvms = JvmCluster.create()) {
            AccountsCluster cluster = new AccountsCluster(jvms);
            JvmNode full = cluster.node(1);
            full.launchedBy(mounting(Files.createDirectories(full.folder().resolve("tables"))));
            jvms.run(() -> {
                cluster.start();
                require(full, "lead n1");

                assertThat(ask(full, "fill")).contains(FULL);
                cluster.loadWhile(() -> !full.printed().contains("replica stops"));
                // Each stop deletes the replica's work files, which can leave enough room for it to catch up.
                await().atMost(LONG).untilAsserted(() -> {
                    assertThat(ask(full, "fill")).contains(FULL);
                    cluster.loadBatch();
                    assertThat(ask(full, "problem"))
                            .contains("stopped", "The table of entities cannot use the disk", FULL);
                });
                for (int batch = 0; batch < 6; batch++) {
                    cluster.loadBatch();
                }
                assertThat(full.isRunning()).isTrue();
                assertThat(full.printed()).doesNotContain("is corrupt", "takes another member's");

                assertThat(ask(full, "free")).isEqualTo("true");
                require(full, "read");
                cluster.loadBatch();
                cluster.assertConsistentAndTidy();
            });
        }
    }

    private static String[] mounting(Path tables) {
        String[] launcher = {
            "env", "LC_ALL=C", "unshare", "--map-root-user", "--mount", "sh", "-c", MOUNT, tables.toString()
        };
        assumeTrue(succeeds(launcher), "This test needs unshare, and permission to create a mount namespace.");
        return launcher;
    }

    private static boolean succeeds(String[] launcher) {
        try {
            Process process = new ProcessBuilder(Stream.concat(Stream.of(launcher), Stream.of("true"))
                            .toList())
                    .start();
            return process.onExit().join().exitValue() == 0;
        } catch (IOException missing) {
            return false;
        }
    }
}
