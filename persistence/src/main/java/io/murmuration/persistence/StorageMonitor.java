package io.murmuration.persistence;

import io.murmuration.persistence.directory.Storage;
import io.murmuration.persistence.journal.Journal;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the load and size of a node's storage for metrics, and scrubs its journal. It never opens the storage.
 * Thread-safe.
 *
 * <p>Internal: this type may change in any build.
 */
public final class StorageMonitor {
    private volatile @Nullable Opened opened;
    private volatile LongConsumer fsyncListener = nanos -> {};

    private record Opened(Journal journal, Path folder) {}

    /**
     * The size of a data directory and of its file system, in bytes.
     *
     * @param journalBytes the journal's files, including preallocated space and spare segments
     * @param snapshotBytes the snapshot files
     * @param freeBytes what this process may still write to the file system
     * @param totalBytes the size of the file system
     */
    public record Usage(long journalBytes, long snapshotBytes, long freeBytes, long totalBytes) {}

    StorageMonitor() {}

    void opened(Journal journal, Path folder) {
        journal.onFsync(nanos -> fsyncListener.accept(nanos));
        opened = new Opened(journal, folder);
    }

    /**
     * Replaces the listener for the fsyncs that make journal writes durable.
     *
     * @param listener receives each duration in nanoseconds, on the writer thread; it must neither block nor throw
     */
    public void onFsync(LongConsumer listener) {
        fsyncListener = listener;
    }

    /**
     * Rewrites the open journal without its deleted records.
     *
     * @param id calls with the same id share one rewrite
     * @return whether it has finished; otherwise call this again
     */
    public CompletionStage<Boolean> scrubJournal(UUID id) {
        return Objects.requireNonNull(opened).journal().scrub(id);
    }

    /** {@return the bytes that wait for the journal's writer thread; this method never waits for the disk} */
    public long queuedBytes() {
        Opened storage = opened;
        return storage == null ? 0 : storage.journal().queuedBytes();
    }

    /**
     * Tells a full disk from one that hangs. Never waits for the disk.
     *
     * @param period how far to look back
     * @return whether the journal has waited for disk space within it
     */
    public boolean wasFullWithin(Duration period) {
        Opened storage = opened;
        return storage != null && storage.journal().wasFullWithin(period);
    }

    /**
     * Measures the data directory. Blocks while the file system does.
     *
     * @return its usage, or empty if it has not been opened
     * @throws IOException if it cannot be read
     */
    public Optional<Usage> usage() throws IOException {
        Opened storage = opened;
        if (storage == null) {
            return Optional.empty();
        }
        FileStore store = Files.getFileStore(storage.folder());
        return Optional.of(new Usage(
                bytesIn(storage.folder().resolve(Storage.JOURNAL_DIRECTORY)),
                bytesIn(storage.folder().resolve(Storage.SNAPSHOT_DIRECTORY)),
                store.getUsableSpace(),
                store.getTotalSpace()));
    }

    /**
     * {@return the highest sequence number that is stored so far, or 0; it does not wait for writes in flight}
     *
     * @param persistenceId the owner of the events
     */
    public long highestSequenceNr(String persistenceId) {
        Opened storage = opened;
        return storage == null ? 0 : storage.journal().storedSequenceNr(persistenceId);
    }

    /**
     * {@return the persistence ids that have ever had an event, in no particular order}
     *
     * @param prefix how they begin
     */
    public List<String> persistenceIds(String prefix) {
        Opened storage = opened;
        return storage == null ? List.of() : storage.journal().persistenceIds(prefix);
    }

    private static long bytesIn(Path folder) throws IOException {
        long bytes = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                try {
                    // A subdirectory belongs to the volume, and only root may read lost+found.
                    bytes += Files.isDirectory(file) ? 0 : Files.size(file);
                } catch (NoSuchFileException deleted) {
                    // Compaction has removed it since the directory was listed.
                }
            }
        }
        return bytes;
    }
}
