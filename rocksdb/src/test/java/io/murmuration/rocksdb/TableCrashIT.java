package io.murmuration.rocksdb;

import static io.murmuration.rocksdb.AccountsCluster.require;
import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills nodes under load while RocksDB and the snapshots write their tables. */
@Tag("slow")
final class TableCrashIT {

    /** A kill can come too late for its point. */
    private static final int ATTEMPTS_MAX = 12;

    private AccountsCluster cluster;

    @Test
    void killsDuringFlushesSnapshotsAndInstallsLoseNothingAndLeaveNothing() throws Exception {
        try (JvmCluster jvms = JvmCluster.create()) {
            cluster = new AccountsCluster(jvms);
            jvms.run(() -> {
                cluster.start();
                int turn = 0;
                for (KillPoint point : KillPoint.values()) {
                    JvmNode victim = cluster.node(1 + turn++ % 3);
                    boolean landed = false;
                    for (int attempt = 1; attempt <= ATTEMPTS_MAX && !landed; attempt++) {
                        landed = point.needsDownload() ? killFollower(victim, point, jvms) : killLeader(victim, point);
                        System.out.println(point + " on " + victim.name() + (landed ? ": landed" : ": too late"));
                    }
                    assertThat(landed).as("a kill during %s", point).isTrue();
                }
                cluster.assertConsistentAndTidy();
            });
        }
    }

    private boolean killLeader(JvmNode victim, KillPoint point) {
        require(victim, "lead " + victim.name());
        // This also deletes what an earlier kill has left.
        require(victim, "snapshot");
        return killAndRestart(victim, point, List.of());
    }

    /** Lets the others compact their logs while the victim is down, so that it needs their snapshot. */
    private boolean killFollower(JvmNode victim, KillPoint point, JvmCluster jvms) {
        require(victim, "snapshot");
        victim.kill();
        cluster.loadBatch();
        jvms.nodes().stream().filter(JvmNode::isRunning).forEach(node -> require(node, "snapshot"));
        cluster.loadBatch();
        List<Path> leftovers = LocalCluster.entries(AccountsCluster.tables(victim), "");
        victim.begin();
        return killAndRestart(victim, point, leftovers);
    }

    /** Returns whether the dead node's files show that it was killed at the point. */
    private boolean killAndRestart(JvmNode victim, KillPoint point, List<Path> leftovers) {
        CompletableFuture<Void> killer =
                CompletableFuture.runAsync(() -> killAt(victim, point, leftovers), task -> new Thread(task).start());
        cluster.loadWhile(() -> !killer.isDone());
        killer.join();
        boolean landed = point.isReached(victim, leftovers);
        victim.begin();
        CompletableFuture<String> served = victim.ask("read");
        cluster.loadWhile(() -> !served.isDone());
        require(victim, "read");
        return landed;
    }

    /** Looks whenever a file appears in the table directory. A download that has ended unseen is a miss. */
    private static void killAt(JvmNode victim, KillPoint point, List<Path> leftovers) {
        Path tables = AccountsCluster.tables(victim);
        try (WatchService created = tables.getFileSystem().newWatchService()) {
            tables.register(created, ENTRY_CREATE);
            while (victim.isRunning()
                    && !point.isReached(victim, leftovers)
                    && !(point.needsDownload() && victim.printed().contains("state replaced"))) {
                for (Path table : LocalCluster.entries(tables, ".work")) {
                    watch(table, created);
                }
                WatchKey key = created.poll(100, TimeUnit.MILLISECONDS);
                if (key != null) {
                    key.pollEvents();
                    key.reset();
                }
            }
            assertThat(victim.isRunning())
                    .as("%s runs until it is killed", victim.name())
                    .isTrue();
            victim.kill();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void watch(Path table, WatchService created) throws IOException {
        try {
            table.register(created, ENTRY_CREATE);
        } catch (NoSuchFileException ignored) {
            // The table has been closed since it was listed.
        }
    }
}
