package io.murmuration.rocksdb;

import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/** A moment in the life of a table, as the files and the log of a node show it, whether it runs or was killed. */
enum KillPoint {
    /** RocksDB is writing a table file. */
    FLUSH,
    /** RocksDB is filling a checkpoint's directory. */
    CHECKPOINT,
    /** A checkpoint is durable, and the snapshot that names it is not. */
    SNAPSHOT,
    /** Some of another node's rows have been written. */
    DOWNLOAD,
    /** The download has its checkpoint, and the replica does not use it yet. */
    INSTALL;

    /** With this many files, a compaction may be writing the new one. */
    private static final int COMPACTION_FILES = 8;

    /** The last 8 bytes of a complete table file. */
    private static final long TABLE_MAGIC = Long.reverseBytes(0x88E2_41B7_85F4_CFF7L);

    boolean needsDownload() {
        return this == DOWNLOAD || this == INSTALL;
    }

    /** {@code leftovers} are the entries of the table directory from before the node's start, which prove nothing. */
    boolean isReached(JvmNode node, List<Path> leftovers) {
        try {
            List<Path> entries = LocalCluster.entries(AccountsCluster.tables(node), "").stream()
                    .filter(entry -> !leftovers.contains(entry))
                    .toList();
            List<Path> tables = withSuffix(entries, ".work");
            List<Path> checkpoints = withSuffix(entries, ".checkpoint");
            return switch (this) {
                case FLUSH -> tables.stream().anyMatch(KillPoint::isFlushing);
                case CHECKPOINT -> !withSuffix(entries, ".work.tmp").isEmpty();
                case SNAPSHOT -> !checkpoints.isEmpty() && !isNamed(newest(checkpoints), node);
                case DOWNLOAD ->
                    checkpoints.isEmpty()
                            && tables.size() == 2
                            && tables.stream()
                                    .allMatch(table ->
                                            !LocalCluster.entries(table, ".sst").isEmpty())
                            && isDownloading(node);
                case INSTALL -> !checkpoints.isEmpty() && tables.size() >= 2 && isDownloading(node);
            };
        } catch (UncheckedIOException deletedMeanwhile) {
            return false;
        }
    }

    private static List<Path> withSuffix(List<Path> entries, String suffix) {
        return entries.stream()
                .filter(entry -> entry.toString().endsWith(suffix))
                .toList();
    }

    private static Path newest(List<Path> entries) {
        return entries.stream()
                .max(Comparator.comparingLong(entry -> entry.toFile().lastModified()))
                .orElseThrow();
    }

    private static boolean isFlushing(Path table) {
        List<Path> files = LocalCluster.entries(table, ".sst");
        return files.size() < COMPACTION_FILES && !files.stream().allMatch(KillPoint::isComplete);
    }

    private static boolean isComplete(Path file) {
        try (RandomAccessFile table = new RandomAccessFile(file.toFile(), "r")) {
            if (table.length() < Long.BYTES) {
                return false;
            }
            table.seek(table.length() - Long.BYTES);
            return table.readLong() == TABLE_MAGIC;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isNamed(Path checkpoint, JvmNode node) {
        for (Path snapshot : LocalCluster.entries(node.folder().resolve("snapshots"), ".snapshot")) {
            try (InputStream in = Files.newInputStream(snapshot)) {
                String beginning = new String(in.readNBytes(1 << 10), StandardCharsets.ISO_8859_1);
                if (beginning.contains(checkpoint.getFileName().toString())) {
                    return true;
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return false;
    }

    /** A replica that has taken a snapshot of its own may have a checkpoint for that reason. */
    private static boolean isDownloading(JvmNode node) {
        String log = node.printed();
        int pull = log.indexOf("pulls a snapshot");
        int save = log.indexOf("saves a snapshot");
        return pull >= 0 && (save < 0 || save > pull) && !log.contains("state replaced");
    }
}
