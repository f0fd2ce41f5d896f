package io.murmuration.persistence.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Performs complete reads and writes on a {@link Disk.File}, whose single operations may be partial. */
public final class DiskIo {

    /** After this many consecutive writes of zero bytes, the disk is considered broken. */
    private static final int EMPTY_WRITES_MAX = 3;

    /** The JDK reads into the heap through a direct buffer of the same size, which each thread then keeps. */
    private static final int READ_BYTES_MAX = 2 << 20;

    private DiskIo() {}

    /** Writes all remaining bytes; a short write is continued where it stopped. */
    public static void writeFully(Disk.File file, ByteBuffer source, long position) throws IOException {
        long at = position;
        int emptyWrites = 0;
        while (source.hasRemaining()) {
            int written = file.write(source, at);
            at += written;
            emptyWrites = written > 0 ? 0 : emptyWrites + 1;
            if (emptyWrites >= EMPTY_WRITES_MAX) {
                throw new IOException("the disk accepted no bytes in " + EMPTY_WRITES_MAX + " writes at offset " + at);
            }
        }
    }

    /** Reads until the buffer is full or the file ends, and returns the number of bytes read. */
    public static int readFully(Disk.File file, ByteBuffer target, long position) throws IOException {
        int total = 0;
        while (target.hasRemaining()) {
            ByteBuffer part = target.slice(target.position(), Math.min(target.remaining(), READ_BYTES_MAX));
            int read = file.read(part, position + total);
            if (read < 0) {
                break;
            }
            target.position(target.position() + read);
            total += read;
        }
        return total;
    }

    /** Creates or replaces a small file, atomically and durably. */
    public static void replace(Disk disk, Path folder, String name, ByteBuffer content) throws IOException {
        Path unfinished = folder.resolve(name + ".tmp");
        if (disk.exists(unfinished)) {
            disk.delete(unfinished);
        }
        try (Disk.File file = disk.create(unfinished)) {
            writeFully(file, content, 0);
            file.force(true);
        } catch (IOException e) {
            deleteAfter(e, disk, unfinished);
            throw e;
        }
        disk.rename(unfinished, folder.resolve(name));
        disk.forceFolder(folder);
    }

    /** Closes a resource after a failed operation. A failure to close is added as suppressed. */
    public static void closeAfter(Throwable failure, AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            failure.addSuppressed(e);
        }
    }

    /** Deletes the temporary file of a failed operation. A failure to delete is added as suppressed. */
    public static void deleteAfter(Throwable failure, Disk disk, Path temporary) {
        try {
            if (disk.exists(temporary)) {
                disk.delete(temporary);
            }
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }
}
