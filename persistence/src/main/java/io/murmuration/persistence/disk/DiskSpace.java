package io.murmuration.persistence.disk;

import io.murmuration.persistence.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes a full disk, and explains a start that failed because of one. */
public final class DiskSpace {
    /** Room for the directories, {@code node.id} and the rounding of files to whole blocks. */
    private static final long RESERVE_BYTES = 64 << 10;

    private static final long MIB = 1 << 20;

    private DiskSpace() {}

    /** Whether the file system reports too little free space for a start that writes {@code bytes}. */
    public static boolean isShort(Disk disk, Path folder, long bytes) {
        long free = disk.usableBytes(folder);
        return free >= 0 && free < bytes + RESERVE_BYTES;
    }

    /**
     * Throws a {@link StorageException} with the needed and the free space if a full disk explains the failure. Call it
     * after deleting temporary files.
     *
     * @param folder the directory that could not be written, which need not exist
     * @param bytes how much the start writes there
     */
    public static void refuseIfFull(Disk disk, Path folder, long bytes, IOException failure) {
        Path parent = folder.getParent();
        Path existing = disk.usableBytes(folder) >= 0 || parent == null ? folder : parent;
        boolean isShort = isShort(disk, existing, bytes);
        if (failure instanceof AccessDeniedException || !(saysFull(failure) || isShort)) {
            return;
        }
        long needed = bytes + RESERVE_BYTES;
        long free = disk.usableBytes(existing);
        String remedy = isShort
                ? "Free at least " + size(needed - free) + " more, or enlarge the volume"
                : "Free space or inodes, or raise this user's quota";
        throw new StorageException(
                "The directory " + folder + " cannot be used because its disk is full (" + failure.getMessage()
                        + "). The start needs " + size(needed) + " of free space, and "
                        + (free < 0 ? "the file system does not report how much is" : size(free) + " are")
                        + " available. " + remedy + ", then start the node again. No data was lost; do not delete"
                        + " files in the data directory.",
                failure);
    }

    /** Whether a change in a directory has just failed for lack of space. */
    public static boolean explains(Disk disk, Path folder, IOException failure) {
        return saysFull(failure) || (reason(failure) != null && isShort(disk, folder, 0));
    }

    /** The message is all that Java keeps of errno, and it may be translated. */
    private static boolean saysFull(IOException failure) {
        String reason = String.valueOf(reason(failure)).toLowerCase(Locale.ROOT);
        return Stream.of("no space left", "not enough space", "quota").anyMatch(reason::contains);
    }

    /** The message without paths. It is null for an error that has a type of its own, such as a missing file. */
    private static @Nullable String reason(IOException failure) {
        return failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
    }

    private static String size(long bytes) {
        return String.format(Locale.ROOT, "%,d bytes (%.1f MiB)", bytes, (double) bytes / MIB);
    }
}
