package io.murmuration.tool.backup;

import io.murmuration.BackupInfo;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.tool.cli.ByteProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the backup that a new one would replace, unless that continues it. Otherwise a scheduled backup of a cluster
 * that has lost its disks and started empty would delete the only copy of the data.
 */
final class EarlierBackup {
    private EarlierBackup() {}

    /**
     * A restore, a recovery and a resharding all continue at higher indices, in groups that have predecessors.
     *
     * @param earlier the groups of a backup, without any placement group
     * @param later likewise
     * @param file that of the first of those
     */
    static boolean isContinued(List<BackupInfo> earlier, List<BackupInfo> later, Path file) throws IOException {
        return highestIndex(later) >= highestIndex(earlier)
                && (later.getFirst().groupId().equals(earlier.getFirst().groupId())
                        || !BackupSource.check(file, new ByteProgress(_ -> {}))
                                .head()
                                .members()
                                .predecessors()
                                .isEmpty());
    }

    private static long highestIndex(List<BackupInfo> groups) {
        return groups.stream().mapToLong(BackupInfo::index).max().orElse(0);
    }

    /** Renames a group's backup unless a later one continues it, and returns its new path or null. */
    static @Nullable Path keepFile(Path file, BackupInfo later, Path laterFile) throws IOException {
        BackupInfo earlier;
        try {
            earlier = BackupFormat.describe(file);
        } catch (IOException noBackup) {
            return null;
        }
        return earlier.group().equals(later.group()) && isContinued(List.of(earlier), List.of(later), laterFile)
                ? null
                : Files.move(file, file.resolveSibling(file.getFileName() + "." + newName()));
    }

    static String newName() {
        return "replaced-" + UUID.randomUUID();
    }

    static String warning(Path kept) {
        return "The new backup does not continue the one that it replaces, so that was moved to " + kept + ". If the"
                + " cluster has started empty or lost data, restore that one. Otherwise delete it.";
    }
}
