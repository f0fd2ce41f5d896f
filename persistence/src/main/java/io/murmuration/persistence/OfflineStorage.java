package io.murmuration.persistence;

import io.murmuration.persistence.JournalInspection.Event;
import io.murmuration.persistence.directory.Storage;
import io.murmuration.persistence.directory.TableFolder;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import io.murmuration.persistence.disk.FileOutput;
import io.murmuration.persistence.disk.LocalDisk;
import io.murmuration.persistence.journal.AtomicAppend;
import io.murmuration.persistence.journal.EventBytes;
import io.murmuration.persistence.journal.JournalSettings;
import io.murmuration.persistence.snapshot.SnapshotFile;
import io.murmuration.persistence.snapshot.SnapshotOutput;
import io.murmuration.persistence.snapshot.SnapshotRange;
import io.murmuration.persistence.snapshot.SnapshotRecord;
import io.murmuration.persistence.snapshot.SnapshotState;
import io.murmuration.persistence.snapshot.StoredObject;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes to the data directory of a stopped node, for {@code murmuration restore} and {@code murmuration recover}. It
 * holds the directory's lock, and streams snapshots in constant memory. Each method returns when its change is durable,
 * and a crash leaves each change either complete or absent. Not thread-safe.
 */
public final class OfflineStorage implements AutoCloseable {
    private static final JournalSettings SETTINGS =
            JournalSettings.of(JournalSettings.SEGMENT_BYTES_DEFAULT, JournalSettings.QUEUE_BYTES_DEFAULT);

    private final Disk disk;
    private final Path folder;
    private final Storage storage;
    private @Nullable NewDirectory incomplete;

    /** Produces the state of a snapshot. */
    @FunctionalInterface
    public interface Content {
        /**
         * Writes the whole state.
         *
         * @param out receives it
         * @throws IOException if the state cannot be read or written
         */
        void writeTo(OutputStream out) throws IOException;
    }

    private OfflineStorage(Disk disk, Path folder, Storage storage, @Nullable NewDirectory incomplete) {
        this.disk = disk;
        this.folder = folder.toAbsolutePath().normalize();
        this.storage = storage;
        this.incomplete = incomplete;
    }

    /**
     * Opens an existing data directory, and recovers its journal as a start would.
     *
     * @param folder the directory
     * @param node the node that owns it
     * @return the storage, which the caller must close
     * @throws StorageException if the directory is in use, unusable or corrupt
     */
    public static OfflineStorage open(Path folder, String node) {
        Disk disk = MurmurationStorage.disks.apply(new LocalDisk());
        return new OfflineStorage(disk, folder, Storage.open(disk, folder, node, SETTINGS), null);
    }

    /**
     * Opens a data directory whose journal has {@linkplain JournalInspection#lostEnd lost its end}. No node starts on
     * it until {@code murmuration recover --accept-loss} has recovered or erased each of its replicas.
     *
     * @param folder the directory
     * @param node the node that owns it
     * @return the storage, which the caller must close
     * @throws StorageException if the directory is in use, unusable or corrupt in another way
     */
    public static OfflineStorage openAcceptingLoss(Path folder, String node) {
        Disk disk = MurmurationStorage.disks.apply(new LocalDisk());
        return new OfflineStorage(disk, folder, Storage.open(disk, folder, node, SETTINGS, true), null);
    }

    /**
     * Checks that {@link #create} accepts a directory, without changing it.
     *
     * @param folder the directory
     * @throws IOException if it cannot be listed
     * @throws StorageException if it is not empty
     */
    public static void requireEmpty(Path folder) throws IOException {
        var _ = new NewDirectory(new LocalDisk(), folder.toAbsolutePath().normalize());
    }

    /**
     * Creates a data directory. No node starts on it before {@link #complete}, and closing it earlier removes it.
     *
     * @param folder a directory that is missing, empty, or left by an interrupted attempt
     * @param node the node that is to own it
     * @return the storage, which the caller must close
     * @throws IOException if the directory cannot be written
     * @throws StorageException if it is not empty or is in use
     */
    public static OfflineStorage create(Path folder, String node) throws IOException {
        Disk disk = MurmurationStorage.disks.apply(new LocalDisk());
        Path absolute = folder.toAbsolutePath().normalize();
        Storage.requireName(node);
        NewDirectory directory = new NewDirectory(disk, absolute);
        Storage.createIfMissing(disk, absolute);
        Closeable lock = disk.lock(absolute.resolve(Storage.LOCK_FILE));
        try {
            directory.begin();
            return new OfflineStorage(
                    disk, folder, Storage.openLocked(disk, absolute, node, SETTINGS, lock, false), directory);
        } catch (IOException | RuntimeException e) {
            DiskIo.closeAfter(e, lock);
            throw e;
        }
    }

    /**
     * Makes a directory from {@link #create} usable for a node.
     *
     * @throws IOException if the disk fails
     */
    public void complete() throws IOException {
        NewDirectory directory = Objects.requireNonNull(incomplete, "The directory is complete.");
        directory.complete();
        incomplete = null;
    }

    /**
     * {@return the highest sequence number ever stored; 0 if there is none}
     *
     * @param persistenceId the owner of the events
     */
    public long highestSequenceNr(String persistenceId) {
        return await(storage.journal().highestSequenceNr(persistenceId));
    }

    /**
     * Appends events atomically.
     *
     * @param persistenceId their owner
     * @param events at least one, numbered consecutively after the highest sequence number
     */
    public void append(String persistenceId, List<Event> events) {
        String writer = UUID.randomUUID().toString();
        List<EventBytes> encoded = events.stream()
                .map(event -> new ReprCodec.Parts(
                        event.timestampMillis(),
                        writer,
                        "",
                        null,
                        new StoredObject(
                                event.serializer(),
                                event.manifest(),
                                event.payload().array())))
                .map(ReprCodec::encode)
                .toList();
        await(storage.journal()
                .append(List.of(new AtomicAppend(persistenceId, events.get(0).sequenceNr(), encoded))));
    }

    /**
     * Deletes the oldest events.
     *
     * @param persistenceId their owner
     * @param toSequenceNr the last one to delete
     */
    public void deleteEvents(String persistenceId, long toSequenceNr) {
        await(storage.journal().deleteTo(persistenceId, toSequenceNr));
    }

    /**
     * Stores a snapshot that its owner loads as a {@code byte[][]}.
     *
     * @param persistenceId its owner
     * @param sequenceNr its sequence number
     * @param bytes the size of its state
     * @param content writes exactly that many bytes
     * @throws IOException if the content or the disk fails; nothing is stored then
     */
    public void saveSnapshot(String persistenceId, long sequenceNr, long bytes, Content content) throws IOException {
        SnapshotRecord head = new SnapshotRecord(
                persistenceId, sequenceNr, System.currentTimeMillis(), null, SnapshotState.of(new byte[0][]));
        storage.snapshots().save(head, file -> {
            SnapshotOutput out = new SnapshotOutput(
                    SnapshotFile.writeHead(file, head, bytes, SnapshotOutput.BLOCK_BYTES, SETTINGS.checksums()), bytes);
            content.writeTo(out);
            out.finish();
        });
    }

    /**
     * Stores the entities of a group as {@code tables/GROUP/ID.rows}, in place of any earlier file of that name. The
     * group's replica deletes the file once none of its snapshots names it.
     *
     * @param group the group's name
     * @param id the file's id
     * @param content writes the file
     * @throws IOException if the content or the disk fails
     * @throws StorageException if the name is not that of a group
     */
    public void saveRows(String group, UUID id, Content content) throws IOException {
        TableFolder.saveRows(disk, folder, group, id, file -> content.writeTo(new FileOutput(file)));
    }

    /**
     * {@return the size of a snapshot's state}
     *
     * @param persistenceId its owner
     * @param sequenceNr its sequence number
     * @throws IOException if it is missing or corrupt
     */
    public long snapshotBytes(String persistenceId, long sequenceNr) throws IOException {
        Path path = storage.snapshots().pathOf(persistenceId, sequenceNr);
        try (Disk.File file = disk.openForReading(path)) {
            return SnapshotFile.readHead(file, path, SETTINGS.checksums()).stateBytes();
        }
    }

    /**
     * Copies a snapshot's state, verifying each block first.
     *
     * @param persistenceId its owner
     * @param sequenceNr its sequence number
     * @param out receives the state
     * @throws IOException if it is missing or corrupt, or the stream fails
     */
    public void copySnapshot(String persistenceId, long sequenceNr, OutputStream out) throws IOException {
        Path path = storage.snapshots().pathOf(persistenceId, sequenceNr);
        ByteBuffer buffer = ByteBuffer.allocate(SnapshotFile.BLOCK_BYTES);
        try (Disk.File file = disk.openForReading(path)) {
            SnapshotFile.Head head = SnapshotFile.readHead(file, path, SETTINGS.checksums());
            SnapshotFile.readBlocks(
                    file,
                    path,
                    head,
                    SETTINGS.checksums(),
                    bytes -> buffer.clear().limit(bytes),
                    block -> out.write(block.array(), block.arrayOffset(), block.remaining()));
        }
    }

    /**
     * Deletes all snapshots of one owner.
     *
     * @param persistenceId the owner
     * @throws IOException if the disk fails
     */
    public void deleteSnapshots(String persistenceId) throws IOException {
        storage.snapshots().delete(persistenceId, new SnapshotRange(0, Long.MAX_VALUE, 0, Long.MAX_VALUE));
    }

    /** Releases the directory, and removes it if it was created but not completed. */
    @Override
    public void close() throws IOException {
        try (storage) {
            if (incomplete != null) {
                storage.journal().close();
                incomplete.abandon();
            }
        }
        // No request waits for the final update of the mark, so nothing else would report its failure.
        Throwable failure = storage.journal().failure();
        if (failure != null) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private static <T extends @Nullable Object> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof StorageException failure ? failure : e;
        }
    }
}
