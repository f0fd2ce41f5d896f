package io.murmuration.rocksdb;

import io.murmuration.actor.table.TableDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;

/**
 * Replaces the files of a checkpoint with those of a later one of the same database. The directory keeps its name,
 * which a snapshot holds. RocksDB ignores the files that its current manifest does not list, and never reuses the
 * number of one that it does.
 */
final class CheckpointRenewal {
    private static final long FREED_BYTES_MIN = 256 << 10;

    /** A crash may follow any step. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    private CheckpointRenewal() {}

    /** Whether the checkpoint keeps enough files that the database has replaced. */
    static boolean isWorthwhile(Path checkpoint, RocksDB db) throws IOException {
        Set<String> live = db.getLiveFilesMetaData().stream()
                .map(file -> Path.of(file.fileName()).getFileName().toString())
                .collect(Collectors.toSet());
        long freed = 0;
        for (String name : names(checkpoint)) {
            freed += name.endsWith(".sst") && !live.contains(name) ? Files.size(checkpoint.resolve(name)) : 0;
        }
        return freed >= FREED_BYTES_MIN;
    }

    /** Each file is durable before the one that names it arrives. */
    static List<Step> steps(Path checkpoint, Path later) throws IOException {
        Set<String> fresh = names(later);
        List<Step> steps = new ArrayList<>();
        for (int rank = 0; rank <= rankOf("CURRENT"); rank++) {
            for (String name : fresh) {
                if (rankOf(name) == rank) {
                    steps.add(() ->
                            Files.move(later.resolve(name), checkpoint.resolve(name), StandardCopyOption.ATOMIC_MOVE));
                }
            }
            steps.add(() -> TableDirectory.fsync(checkpoint));
        }
        for (String name : names(checkpoint)) {
            if (!fresh.contains(name)) {
                steps.add(() -> Files.delete(checkpoint.resolve(name)));
            }
        }
        steps.add(() -> TableDirectory.fsync(checkpoint));
        return steps;
    }

    private static int rankOf(String name) {
        return name.equals("CURRENT") ? 2 : name.startsWith("MANIFEST") ? 1 : 0;
    }

    private static Set<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        }
    }
}
