package io.murmuration.persistence;

import io.murmuration.persistence.directory.Storage;
import io.murmuration.persistence.disk.DirectoryInUseException;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import io.murmuration.persistence.disk.LocalDisk;
import io.murmuration.persistence.journal.Journal;
import io.murmuration.persistence.journal.JournalIndex;
import io.murmuration.persistence.journal.Replay;
import io.murmuration.persistence.journal.SegmentWriter;
import io.murmuration.persistence.snapshot.StoredObject;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the data directory of a stopped node, or of a copy. It applies the storage engine's own recovery
 * rules, but never writes, creates or repairs anything.
 *
 * <p>While open, it holds a shared lock on the directory's lock file, if there is one. Other processes can inspect the
 * directory meanwhile, but a node cannot start on it. It needs as much memory as a start: 20 bytes per record, and up
 * to 60 while opening. Not thread-safe.
 */
public final class JournalInspection implements AutoCloseable {

    private final Path folder;
    private final Closeable lock;
    private final Contents contents;

    /** The inspection's findings and the locations of the events. */
    record Contents(
            String node,
            SegmentWriter.Place place,
            JournalIndex index,
            List<SegmentFile> segments,
            List<SnapshotEntry> snapshots,
            List<Damage> damages,
            List<Lost> lost,
            @Nullable TornTail tornTail,
            @Nullable Damage lostEnd) {}

    /** The role of a file in the journal directory. */
    public enum Use {
        /** A complete segment that a later one follows. */
        SEALED,
        /** The newest segment, which receives writes. */
        LIVE,
        /** A segment that the newest one has rewritten. The next start deletes it. */
        SUPERSEDED,
        /** A former segment without live data, kept for reuse. */
        SPARE,
        /** A file that was never completed. The next start deletes it. */
        UNFINISHED,
        /** A file that does not belong to the journal, or cannot be read as a segment. */
        UNREADABLE
    }

    /**
     * A file in the journal directory.
     *
     * @param file its path
     * @param use its role
     * @param number the segment number, or 0 if it is not a segment
     * @param size the size of the file in bytes
     * @param used the offset at which its records end
     * @param records the number of readable records, including those without events
     * @param liveBytes the size of the records whose events are not deleted; 0 if the journal is corrupt
     */
    public record SegmentFile(String file, Use use, long number, long size, long used, long records, long liveBytes) {}

    /**
     * A summary of the records of one persistence id.
     *
     * @param persistenceId the persistence id
     * @param highest the highest sequence number ever stored
     * @param deletedTo the sequence number up to which events are deleted
     * @param records the number of readable records that are not deleted
     * @param bytes the size of those records
     */
    public record Stream(String persistenceId, long highest, long deletedTo, long records, long bytes) {}

    /**
     * A snapshot file.
     *
     * @param file its path
     * @param persistenceId its persistence id, from the file name
     * @param sequenceNr its sequence number, from the file name
     * @param timestampMillis when it was taken, in milliseconds since 1970; 0 if it cannot be read
     * @param bytes the size of the file
     * @param intact whether all its checksums are valid
     * @param beginning the first bytes of the stored state, read-only; empty if the file is corrupt
     */
    public record SnapshotEntry(
            String file,
            String persistenceId,
            long sequenceNr,
            long timestampMillis,
            long bytes,
            boolean intact,
            ByteBuffer beginning) {}

    /**
     * A corrupt location in the data directory.
     *
     * @param file the corrupt file
     * @param offset where the corruption begins, in bytes from the beginning of the file
     * @param finding a description of the corruption
     * @param wayOut the remedy, in full sentences
     */
    public record Damage(String file, long offset, String finding, String wayOut) {}

    /**
     * Events that intact records refer to, but that can no longer be read. The most recent writes may be lost without
     * being listed.
     *
     * @param persistenceId the owner of the events
     * @param from the first sequence number
     * @param to the last sequence number
     */
    public record Lost(String persistenceId, long from, long to) {}

    /**
     * An incomplete write that a crash left and that was never acknowledged. It is harmless: the next start truncates
     * it.
     *
     * @param file the segment
     * @param offset where it begins
     */
    public record TornTail(String file, long offset) {}

    /**
     * A stored event, as Pekko serialization encoded it.
     *
     * @param sequenceNr its sequence number
     * @param timestampMillis when it was written, in milliseconds since 1970; 0 if the writer set no timestamp
     * @param serializer the identifier of the serializer that wrote it
     * @param manifest the serializer's manifest
     * @param payload a copy of its bytes, backed by an array
     */
    public record Event(long sequenceNr, long timestampMillis, int serializer, String manifest, ByteBuffer payload) {}

    private JournalInspection(Path folder, Closeable lock, Contents contents) {
        this.folder = folder;
        this.lock = lock;
        this.contents = contents;
    }

    /**
     * Reads a whole data directory and verifies every checksum. Blocks until it is done.
     *
     * @param folder the directory that holds {@code journal} and {@code snapshots}
     * @return the inspection, which the caller must close; corruption is reported by {@link #damages}, not thrown
     * @throws StorageException if the path is not a data directory, is in use or cannot be read; the message gives the
     *     remedy
     */
    public static JournalInspection of(Path folder) {
        Path absolute = folder.toAbsolutePath().normalize();
        Disk disk = new LocalDisk();
        try {
            InspectionReader.requireDataDirectory(disk, absolute);
            Path lockFile = absolute.resolve(Storage.LOCK_FILE);
            // A node creates the lock file first, so without it no node has begun to write here.
            Closeable lock = disk.exists(lockFile) ? LocalDisk.lockForReading(lockFile) : () -> {};
            try {
                return of(disk, absolute, lock);
            } catch (IOException | RuntimeException e) {
                DiskIo.closeAfter(e, lock);
                throw e;
            }
        } catch (DirectoryInUseException e) {
            throw new StorageException(
                    "The data directory " + absolute + " is in use: " + e.getMessage()
                            + ". Stop the other process, or copy the directory and inspect the copy.",
                    e);
        } catch (IOException e) {
            throw new StorageException(
                    "The data directory " + absolute + " cannot be read (" + e
                            + "). Give this user read permission, or copy it to a healthy disk.",
                    e);
        }
    }

    /** Reads a directory on the given disk. The caller already holds its lock. */
    static JournalInspection of(Disk disk, Path folder, Closeable lock) throws IOException {
        return new JournalInspection(folder, lock, new InspectionReader(disk, folder).read());
    }

    /**
     * Returns the inspected directory.
     *
     * @return its absolute path
     */
    public Path folder() {
        return folder;
    }

    /**
     * Returns the node that owns the directory.
     *
     * @return the node's name; empty if {@code node.id} is corrupt or missing
     */
    public String node() {
        return contents.node();
    }

    /**
     * Returns the files in the journal directory.
     *
     * @return the segments from oldest to newest, then the spare, unfinished and foreign files
     */
    public List<SegmentFile> segments() {
        return contents.segments();
    }

    /**
     * Returns a summary of each persistence id.
     *
     * @return all persistence ids that were ever written; for a corrupt journal, those that are still readable
     */
    public List<Stream> streams() {
        return contents.index().streams().stream()
                .map(stream -> new Stream(
                        stream.persistenceId(),
                        stream.highest(),
                        stream.deletedTo(),
                        stream.liveRecords(),
                        stream.liveBytes()))
                .toList();
    }

    /**
     * Returns the snapshot files.
     *
     * @return all snapshots, ordered by file name
     */
    public List<SnapshotEntry> snapshots() {
        return contents.snapshots();
    }

    /**
     * Returns the corrupt locations.
     *
     * @return each location; the first is the one that would prevent a start, unless only snapshots are corrupt, which
     *     does not prevent one
     */
    public List<Damage> damages() {
        return contents.damages();
    }

    /**
     * Returns the events lost to corruption.
     *
     * @return the lost ranges, ordered by persistence id and sequence number
     */
    public List<Lost> lost() {
        return contents.lost();
    }

    /**
     * Returns the incomplete write that a crash left, if any.
     *
     * @return the torn tail, or null if the log ends cleanly
     */
    public @Nullable TornTail tornTail() {
        return contents.tornTail();
    }

    /**
     * Returns the evidence that the journal ends before records that were durable, as after an incomplete copy.
     *
     * @return one of the {@link #damages}; null if the end is intact, or the remaining records are corrupt too
     */
    public @Nullable Damage lostEnd() {
        return contents.lostEnd();
    }

    /**
     * Reads events one by one, keeping only one in memory. For a corrupt journal, it returns those that are still
     * readable.
     *
     * @param persistenceId the owner of the events
     * @param from the first sequence number
     * @param to the last sequence number
     * @param sink receives the events in sequence number order, on the calling thread
     * @throws StorageException if the files have changed since they were opened, or can no longer be read
     */
    public void events(String persistenceId, long from, long to, Consumer<Event> sink) {
        Journal.EventSink decoded = (sequenceNr, event) -> {
            ReprCodec.Parts parts = ReprCodec.parts(persistenceId, sequenceNr, event);
            StoredObject payload = parts.payload();
            sink.accept(new Event(
                    sequenceNr,
                    parts.timestamp(),
                    payload.serializerId(),
                    payload.manifest(),
                    ByteBuffer.wrap(payload.bytes())));
        };
        try {
            new Replay(contents.place(), persistenceId, from, to, Long.MAX_VALUE, decoded)
                    .run(contents.index().stream(persistenceId));
        } catch (IOException e) {
            throw new StorageException(
                    "The events of " + persistenceId + " cannot be read (" + e + "). Check that no other process is"
                            + " changing the directory.",
                    e);
        }
    }

    /** Releases the directory's lock. */
    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw new StorageException("The lock on " + folder + " could not be released (" + e + ").", e);
        }
    }
}
