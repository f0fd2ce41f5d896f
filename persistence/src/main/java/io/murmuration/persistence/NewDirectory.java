package io.murmuration.persistence;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A data directory that a tool is filling. A marker file keeps nodes from starting on it until it is complete, and lets
 * a later attempt recognize and replace what an interrupted one has left.
 */
final class NewDirectory {
    private static final List<String> SUBFOLDERS = List.of(Storage.JOURNAL_FOLDER, Storage.SNAPSHOT_FOLDER);

    private final Disk disk;
    private final Path folder;
    private final Path marker;
    private final boolean existed;

    /** Changes nothing, and throws unless the directory is missing, empty or left by an interrupted attempt. */
    NewDirectory(Disk disk, Path folder) throws IOException {
        this.disk = disk;
        this.folder = folder;
        this.marker = folder.resolve(Storage.INCOMPLETE_FILE);
        this.existed = disk.exists(folder);
        requireEmpty();
    }

    private void requireEmpty() throws IOException {
        if (!disk.isFolder(folder) || disk.exists(marker)) {
            return;
        }
        List<String> names = disk.list(folder).stream()
                .filter(name -> !VolumeEntries.hasVolumeName(name) && !name.equals(Storage.LOCK_FILE))
                .sorted()
                .toList();
        if (!names.isEmpty()) {
            throw new StorageException("The directory " + folder + " is not empty: it holds "
                    + String.join(", ", names.subList(0, Math.min(5, names.size())))
                    + (names.size() > 5 ? " and more" : "")
                    + ". Move it away, or choose a new directory.");
        }
    }

    /** Marks the directory as incomplete, and clears an earlier attempt. The caller holds the lock. */
    void begin() throws IOException {
        requireEmpty(); // A node may have used it before the lock was taken.
        if (!disk.exists(marker)) {
            try (Disk.File file = disk.create(marker)) {
                file.force(true);
            }
        }
        disk.forceFolder(folder);
        clear();
    }

    void complete() throws IOException {
        disk.delete(marker);
        disk.forceFolder(folder);
    }

    /** Removes everything that this attempt has created. */
    void abandon() throws IOException {
        clear();
        complete();
        disk.delete(folder.resolve(Storage.LOCK_FILE));
        if (!existed) {
            disk.delete(folder);
        }
    }

    private void clear() throws IOException {
        for (String name : SUBFOLDERS) {
            Path subfolder = folder.resolve(name);
            if (disk.isFolder(subfolder)) {
                for (String file : disk.list(subfolder)) {
                    disk.delete(subfolder.resolve(file));
                }
                disk.delete(subfolder);
            }
        }
        if (disk.exists(folder.resolve(Identity.FILE))) {
            disk.delete(folder.resolve(Identity.FILE));
        }
        disk.forceFolder(folder);
    }
}
