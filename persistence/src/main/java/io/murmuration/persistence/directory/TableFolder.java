package io.murmuration.persistence.directory;

import io.murmuration.persistence.StorageException;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import io.murmuration.persistence.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The layout of {@code tables} in a data directory, which holds the entities that snapshots refer to. It exists only
 * once a group has needed it. It has a directory for each such group, with RocksDB checkpoints ({@code ID.checkpoint}),
 * files of the offline commands ({@code ID.rows}), and temporary data that a replica's start deletes ({@code ID.work}).
 * Other directories belong to the volume.
 */
public final class TableFolder {

    public static final String NAME = "tables";

    private static final String ROWS = ".rows";
    private static final String WORK = ".work";
    private static final Pattern GROUP = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final Pattern GROUP_DIRECTORY = Pattern.compile(GROUP.pattern() + "(\\.[0-9a-f]{1,16})?");
    private static final Pattern ENTRY = Pattern.compile("[0-9a-f-]{36}\\.(checkpoint|rows|work.*)");

    private TableFolder() {}

    /**
     * The directory of a group, which need not exist. The name may come from a file, so it is checked. If it has
     * capitals, a suffix gives their positions, because some file systems ignore case and two groups must never share a
     * directory.
     */
    public static Path of(Path dataFolder, String group) {
        if (!GROUP.matcher(group).matches()) {
            throw new StorageException("The group name \"" + group
                    + "\" is invalid; a name has 1 to 64 letters, digits, hyphens and underscores.");
        }
        long capitals = 0;
        for (int at = 0; at < group.length(); at++) {
            capitals |= Character.isUpperCase(group.charAt(at)) ? 1L << at : 0;
        }
        return dataFolder.resolve(NAME).resolve(capitals == 0 ? group : group + "." + Long.toHexString(capitals));
    }

    /** Lists the directories that are named like a group. */
    public static List<Path> groups(Disk disk, Path dataFolder) throws IOException {
        List<Path> groups = new ArrayList<>();
        for (Path path : matching(disk, dataFolder.resolve(NAME), GROUP_DIRECTORY)) {
            if (disk.isFolder(path)) {
                groups.add(path);
            }
        }
        return groups;
    }

    /** Lists the checkpoints, files and temporary data of all groups. */
    public static List<Path> entries(Disk disk, Path dataFolder) throws IOException {
        List<Path> entries = new ArrayList<>();
        for (Path group : groups(disk, dataFolder)) {
            entries.addAll(matching(disk, group, ENTRY));
        }
        return entries;
    }

    private static List<Path> matching(Disk disk, Path folder, Pattern name) throws IOException {
        return disk.isFolder(folder)
                ? disk.list(folder).stream()
                        .filter(name.asMatchPredicate())
                        .sorted()
                        .map(folder::resolve)
                        .toList()
                : List.of();
    }

    /** Durably stores the file {@code ID.rows} of a group, in place of any earlier one. */
    public static void saveRows(Disk disk, Path dataFolder, String group, UUID id, SnapshotDirectory.Content content)
            throws IOException {
        Path folder = of(dataFolder, group);
        Storage.createIfMissing(disk, dataFolder.resolve(NAME));
        Storage.createIfMissing(disk, folder);
        Path temporary = folder.resolve(id + WORK);
        if (disk.exists(temporary)) {
            disk.delete(temporary);
        }
        try {
            try (Disk.File file = disk.create(temporary)) {
                content.writeTo(file);
                file.force(true);
            }
            disk.rename(temporary, folder.resolve(id + ROWS));
        } catch (IOException | RuntimeException e) {
            DiskIo.deleteAfter(e, disk, temporary);
            throw e;
        }
        disk.forceFolder(folder);
    }
}
