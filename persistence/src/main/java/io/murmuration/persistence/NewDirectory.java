package io.murmuration.persistence;

import io.murmuration.persistence.directory.DataDirectory;
import io.murmuration.persistence.directory.Identity;
import io.murmuration.persistence.directory.Storage;
import io.murmuration.persistence.directory.TableFolder;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.journal.DurableMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A data directory that a tool is filling. A marker file keeps nodes from starting on it until it is complete, and lets
 * a later attempt recognize and replace what an interrupted one has left.
 */
final class NewDirectory {
    private final Disk disk;
    private final Path folder;
    private final Path marker;
    private final boolean existed;

    /** The subdirectories that this attempt creates. The others may be mount points or links, and must stay. */
    private final List<Path> created = new ArrayList<>();

    /** Likewise, the directories of groups in {@code tables} that this attempt has found. */
    private final List<Path> foundGroups;

    /** Changes nothing, and throws unless the directory is missing, empty or left by an interrupted attempt. */
    NewDirectory(Disk disk, Path folder) throws IOException {
        this.disk = disk;
        this.folder = folder;
        this.marker = folder.resolve(Storage.INCOMPLETE_FILE);
        this.existed = disk.exists(folder);
        this.foundGroups = TableFolder.groups(disk, folder);
        for (String name : DataDirectory.SUBFOLDERS) {
            if (!disk.exists(folder.resolve(name))) {
                created.add(folder.resolve(name));
            }
        }
        requireEmpty();
    }

    private void requireEmpty() throws IOException {
        if (!disk.isFolder(folder) || disk.exists(marker)) {
            return;
        }
        List<String> names = DataDirectory.contents(disk, folder);
        if (!names.isEmpty()) {
            throw new StorageException("The directory " + folder + " is not empty: it holds "
                    + String.join(", ", names.subList(0, Math.min(5, names.size())))
                    + (names.size() > 5 ? " and more" : "")
                    + ". Move these away, or choose a new directory.");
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
        for (Path group : TableFolder.groups(disk, folder)) {
            if (!foundGroups.contains(group)) {
                disk.delete(group);
            }
        }
        for (Path subfolder : created) {
            if (disk.isFolder(subfolder)) {
                disk.delete(subfolder);
            }
        }
        disk.forceFolder(folder);
        complete();
        disk.delete(folder.resolve(Storage.LOCK_FILE));
        if (!existed) {
            disk.delete(folder);
        }
    }

    private void clear() throws IOException {
        for (Path file : DataDirectory.dataFiles(disk, folder)) {
            disk.delete(file);
        }
        for (String name : DataDirectory.SUBFOLDERS) {
            if (disk.isFolder(folder.resolve(name))) {
                disk.forceFolder(folder.resolve(name));
            }
        }
        for (Path group : TableFolder.groups(disk, folder)) {
            disk.forceFolder(group);
        }
        for (String name : List.of(DurableMark.FILE, Identity.FILE)) {
            if (disk.exists(folder.resolve(name))) {
                disk.delete(folder.resolve(name));
            }
        }
        disk.forceFolder(folder);
    }
}
