package io.murmuration.persistence.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The file system operations that the storage engine uses.
 *
 * <p>All of the engine's I/O goes through this interface, so that a test can inject a failure, a short write or a crash
 * at any operation. No method retries.
 */
public interface Disk {

    /** Opens an existing file for reading. */
    File openForReading(Path file) throws IOException;

    /** Creates a file that must not exist yet and opens it for reading and writing. */
    File create(Path file) throws IOException;

    /** Opens an existing file for reading and writing. */
    File openForWriting(Path file) throws IOException;

    /** Returns whether the path is an existing directory. */
    boolean isFolder(Path path) throws IOException;

    /** Returns whether anything exists at the path. */
    boolean exists(Path path) throws IOException;

    /** Creates a directory whose parent exists. */
    void createFolder(Path folder) throws IOException;

    /** Lists the names in a directory, in no particular order. */
    List<String> list(Path folder) throws IOException;

    /** Renames a file atomically within one file system, replacing any file with the new name. */
    void rename(Path from, Path to) throws IOException;

    void delete(Path file) throws IOException;

    /** Fsyncs a directory, which makes creations, renames and deletions in it durable. */
    void forceFolder(Path folder) throws IOException;

    /** The bytes that this process may still write to the file system of a path; negative if that is unknown. */
    default long usableBytes(Path path) {
        return -1;
    }

    /**
     * Takes an exclusive lock on a file, creating the file if necessary.
     *
     * @return a handle that releases the lock when closed
     * @throws DirectoryInUseException if another process, or another part of this one, holds it
     */
    Closeable lock(Path file) throws IOException;

    /** An open file. Positions are absolute; there is no cursor. */
    interface File extends Closeable {

        /** Reads at most the remaining bytes of the buffer and returns the number read, or -1 at the end. */
        int read(ByteBuffer target, long position) throws IOException;

        /** Writes at most the remaining bytes of the buffer and returns the number written, which may be fewer. */
        int write(ByteBuffer source, long position) throws IOException;

        /** Fsyncs the content, and with {@code metadata} also the size. Never called again after a failure. */
        void force(boolean metadata) throws IOException;

        /** The size of the file in bytes. */
        long size() throws IOException;
    }
}
