package io.murmuration.rocksdb;

import io.murmuration.core.model.table.TableFailed;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Loads the RocksDB on the class path, which another dependency of the application may have chosen, and knows what its
 * version can do. An older one is refused only for what it cannot do. Thread-safe.
 */
final class RocksLibrary {
    /** The newest format of table files that is written, whatever the default of a later RocksDB. */
    static final int FORMAT_MAX = 7;

    /** A table file ends with its format and this number, both little-endian. */
    private static final long TABLE_MAGIC = 0x88e241b785f4cff7L;

    private static final String REMEDY = " Use the version that murmuration-rocksdb declares: import murmuration-bom"
            + " before other BOMs, and remove any version of org.rocksdb:rocksdbjni from your build. Another"
            + " dependency, such as Kafka Streams, may have brought this one.";

    /** After this failure, RocksDB would take the library for still loading, and wait. */
    private static @Nullable Throwable unloadable;

    private RocksLibrary() {}

    /** Throws an {@link IllegalArgumentException} with the remedy if the engine cannot run on this library. */
    @SuppressWarnings("StaticAssignmentOfThrowable") // the failure cannot be repeated, and is only used as a cause
    static synchronized void load() {
        Throwable failure = unloadable;
        if (failure == null) {
            try {
                RocksDB.loadLibrary();
            } catch (RuntimeException | LinkageError e) {
                failure = e;
                unloadable = e.getCause() instanceof IOException ? null : e;
            }
        }
        if (failure != null) {
            throw new IllegalArgumentException(
                    "RocksDB cannot be started (" + failure + "). Its jar, rocksdbjni, must have a native library for"
                            + " this platform. It unpacks that into java.io.tmpdir, or ROCKSDB_SHAREDLIB_DIR, which"
                            + " must be writable and allow executable files.",
                    failure);
        }
        if (isBefore(8, 11)) {
            throw new IllegalArgumentException(tooOld("Entities on disk need", "8.11"));
        }
    }

    /**
     * Throws an {@link IllegalArgumentException} with the remedy if a checkpoint has files in a format that this
     * library would take for corruption. Any other fault is left to the attempt to open it.
     */
    static void requireReadable(Path checkpoint) {
        if (isBefore(10, 4) && hasNewestFormat(checkpoint)) {
            throw new IllegalArgumentException("A newer RocksDB has written " + checkpoint
                    + ", which is left as it is. " + tooOld("Its files need", "10.4"));
        }
    }

    /** A checkpoint keeps the files of earlier versions, so only each file itself tells its format. */
    static boolean hasNewestFormat(Path checkpoint) {
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(checkpoint, "*" + CheckpointFiles.TABLE_SUFFIX)) {
            for (Path table : tables) {
                if (formatOf(table) == FORMAT_MAX) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException unreadable) {
            return false;
        }
    }

    /** Returns 0 if the file does not tell. */
    private static int formatOf(Path table) {
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "r")) {
            file.seek(file.length() - Integer.BYTES - Long.BYTES);
            int format = Integer.reverseBytes(file.readInt());
            return Long.reverseBytes(file.readLong()) == TABLE_MAGIC ? format : 0;
        } catch (IOException unreadable) {
            return 0;
        }
    }

    /** Explains why the options with which a purge replaces the manifest were refused, if the version is the reason. */
    static TableFailed purgeFailure(RocksDBException cause) {
        return isBefore(10, 10)
                ? TableFailed.unsupported(tooOld("A purge needs", "10.10"), cause)
                : RocksDatabase.failure(cause);
    }

    /** Earlier versions resume deletions with a method of another signature. */
    static boolean canPauseDeletions() {
        return !isBefore(9, 0);
    }

    private static String tooOld(String subject, String needed) {
        return subject + " RocksDB " + needed + " or later, but the class path has rocksdbjni "
                + RocksDB.rocksdbVersion() + "." + REMEDY;
    }

    private static boolean isBefore(int major, int minor) {
        RocksDB.Version found = RocksDB.rocksdbVersion();
        return found.getMajor() < major || (found.getMajor() == major && found.getMinor() < minor);
    }
}
