package io.murmuration.persistence.disk;

import io.murmuration.persistence.journal.SegmentId;
import io.murmuration.persistence.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Recognizes what file systems, NFS clients, storage appliances and desktops put into a volume. Any data directory may
 * be the root of a volume, so such entries are never read as data, reported as corruption or deleted.
 */
public final class VolumeEntries {
    /** For example .nfs0001, .DS_Store, ._name, @eaDir, #recycle, $RECYCLE.BIN and ~snapshot. */
    private static final String PREFIXES = ".@#$~";

    private static final Set<String> FILES = Set.of(
            "lost+found",
            "aquota.user",
            "aquota.group",
            "quota.user",
            "quota.group",
            "thumbs.db",
            "desktop.ini",
            "icon\r");

    /** The magic number of an AppleDouble file, in which macOS stores another file's extended attributes. */
    private static final int APPLE_DOUBLE_MAGIC = 0x0005_1607;

    private VolumeEntries() {}

    /** Lists the names in a directory, without those that belong to the volume. */
    public static List<String> listWithout(Disk disk, Path folder) throws IOException {
        List<String> names = new ArrayList<>();
        for (String name : disk.list(folder)) {
            if (!belongsToVolume(disk, folder.resolve(name), name)) {
                names.add(name);
            }
        }
        return names;
    }

    private static boolean hasVolumeName(String name) {
        return PREFIXES.indexOf(name.charAt(0)) >= 0 || FILES.contains(name.toLowerCase(Locale.ROOT));
    }

    private static boolean belongsToVolume(Disk disk, Path path, String name) throws IOException {
        if (SnapshotDirectory.Name.of(name) != null) {
            // A persistence id may begin with a dot, so the name of a snapshot is not enough to tell.
            return name.startsWith("._") && isAppleDouble(disk, path);
        }
        return hasVolumeName(name) || (disk.isFolder(path) && SegmentId.numberOf(name) < 0);
    }

    private static boolean isAppleDouble(Disk disk, Path path) {
        ByteBuffer magic = ByteBuffer.allocate(Integer.BYTES);
        try (Disk.File file = disk.openForReading(path)) {
            DiskIo.readFully(file, magic, 0);
            return magic.getInt(0) == APPLE_DOUBLE_MAGIC;
        } catch (IOException unreadable) {
            return false; // Reported as a snapshot that cannot be read.
        }
    }
}
