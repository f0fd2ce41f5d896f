package io.murmuration;

import io.murmuration.actor.format.BackupFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * A consistent copy of a group's state, from which {@code murmuration restore} creates a new group. It holds the
 * encoded state in memory for as long as it is referenced. Entities on disk are read from there instead: begin to read
 * them within five minutes, while the replica runs, and before its fourth later backup. Thread-safe.
 *
 * @see ReplicaAdmin#backup
 */
public interface Backup {
    /** {@return the description of this backup} */
    BackupInfo info();

    /** {@return the content of the backup file, including its checksums; it can be materialized any number of times} */
    Source<ByteString, NotUsed> source();

    /**
     * Reads a whole backup file and verifies its checksums. Needs little memory and none of the application's classes.
     *
     * @param file the file
     * @return its description
     * @throws IOException if the file cannot be read, is not a backup, or is truncated or corrupt
     */
    static BackupInfo check(Path file) throws IOException {
        return BackupFormat.read(file, OutputStream.nullOutputStream());
    }
}
