package io.murmuration.persistence.directory;

import io.murmuration.persistence.StorageException;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.VolumeEntries;
import io.murmuration.persistence.journal.JournalFiles;
import io.murmuration.persistence.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The rules by which a node and the offline commands judge a data directory. The directory and each of its
 * subdirectories may be a mount point or a link, and {@linkplain VolumeEntries the volume's entries} never count.
 */
public final class DataDirectory {
    public static final List<String> SUBFOLDERS =
            List.of(Storage.JOURNAL_DIRECTORY, Storage.SNAPSHOT_DIRECTORY, TableFolder.NAME);

    private DataDirectory() {}

    /** Lists the relative paths that make a directory not empty. What an interrupted first start leaves does not. */
    public static List<String> contents(Disk disk, Path folder) throws IOException {
        List<String> names = new ArrayList<>(list(disk, folder));
        names.removeAll(List.of(Storage.LOCK_FILE, Identity.UNFINISHED_FILE));
        Path journal = folder.resolve(Storage.JOURNAL_DIRECTORY);
        if (disk.isFolder(journal)) {
            JournalFiles files = JournalFiles.listAll(disk, journal);
            if (!files.foreign().isEmpty() || !files.isUnused(disk, journal)) {
                list(disk, journal).forEach(name -> names.add(Storage.JOURNAL_DIRECTORY + "/" + name));
            }
        }
        list(disk, folder.resolve(Storage.SNAPSHOT_DIRECTORY))
                .forEach(name -> names.add(Storage.SNAPSHOT_DIRECTORY + "/" + name));
        list(disk, folder.resolve(TableFolder.NAME)).forEach(name -> names.add(TableFolder.NAME + "/" + name));
        TableFolder.entries(disk, folder)
                .forEach(entry -> names.add(folder.relativize(entry).toString()));
        return names;
    }

    /** Lists the segments, snapshots and files of entities, finished or not. A restore may delete nothing else. */
    public static List<Path> dataFiles(Disk disk, Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        Path journal = folder.resolve(Storage.JOURNAL_DIRECTORY);
        if (disk.isFolder(journal)) {
            list(disk, journal).forEach(name -> files.add(journal.resolve(name)));
            files.removeAll(JournalFiles.listAll(disk, journal).foreign());
        }
        Path snapshots = folder.resolve(Storage.SNAPSHOT_DIRECTORY);
        for (String name : list(disk, snapshots)) {
            if (SnapshotDirectory.Name.of(name) != null || name.endsWith(SnapshotDirectory.UNFINISHED_SUFFIX)) {
                files.add(snapshots.resolve(name));
            }
        }
        for (Path entry : TableFolder.entries(disk, folder)) {
            if (!disk.isFolder(entry)) {
                files.add(entry);
            }
        }
        return files;
    }

    /** Throws if a restore has begun to fill the directory, which may therefore hold only a part of the data. */
    public static void refuseInterruptedRestore(Disk disk, Path folder) throws IOException {
        if (disk.exists(folder.resolve(Storage.INCOMPLETE_FILE))) {
            throw new StorageException("The data directory " + folder + " holds a restore that was interrupted. Run"
                    + " murmuration restore again with this directory.");
        }
    }

    private static List<String> list(Disk disk, Path folder) throws IOException {
        return disk.isFolder(folder)
                ? VolumeEntries.listWithout(disk, folder).stream().sorted().toList()
                : List.of();
    }
}
