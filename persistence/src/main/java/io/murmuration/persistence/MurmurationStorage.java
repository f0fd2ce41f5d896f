package io.murmuration.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.murmuration.persistence.directory.Storage;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.LocalDisk;
import io.murmuration.persistence.journal.JournalSettings;
import io.murmuration.persistence.pekko.PekkoVersion;
import java.io.File;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the node's data directory, which the journal and snapshot store plugins of one ActorSystem share.
 *
 * <p>The directory is {@code murmuration.data-dir}. It is locked, bound to {@code murmuration.node}, and closed when
 * the ActorSystem has terminated. The plugins open it on first use. A node calls {@link #open()} earlier, so that an
 * unusable directory fails the start with a clear message. Thread-safe.
 */
public final class MurmurationStorage implements Extension {

    private static final Logger LOG = LoggerFactory.getLogger(MurmurationStorage.class);
    private static final Id ID = new Id();
    private static final long LISTENER_WAIT_MILLIS = 500;
    /** Lets tests wrap the disk to inject faults. Nothing else sets it. */
    static volatile UnaryOperator<Disk> disks = UnaryOperator.identity();

    private final Config config;
    private final CompletableFuture<Throwable> failed = new CompletableFuture<>();
    private final StorageMonitor monitor = new StorageMonitor();
    private @Nullable Storage storage;
    private @Nullable StorageException refusal;

    private MurmurationStorage(ExtendedActorSystem system) {
        PekkoVersion.requireSupported();
        this.config = system.settings().config();
        system.registerOnTermination(this::close);
    }

    /** How Pekko finds the extension. */
    private static final class Id extends AbstractExtensionId<MurmurationStorage> {

        @Override
        public MurmurationStorage createExtension(ExtendedActorSystem system) {
            return new MurmurationStorage(system);
        }
    }

    /**
     * Returns the storage of an actor system.
     *
     * @param system the actor system, classic or typed
     * @return its storage, opened or not
     */
    public static MurmurationStorage get(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /**
     * Opens the data directory and recovers the journal, unless that is already done. Blocks until the journal is read.
     *
     * @throws StorageException if the directory cannot be used; the message is meant for the operator, and later calls
     *     throw the same exception
     * @throws DamagedJournalException if data that may have been acknowledged is corrupt
     */
    public void open() {
        opened();
    }

    /**
     * Returns a stage that completes when the storage has failed permanently: after an I/O error or a failed fsync, or
     * if the directory could not be opened. A write that finds the disk full waits for space instead.
     *
     * <p>The process never writes to the journal again. It should exit with code 3 and be restarted.
     *
     * @return a stage that completes with the reason, or never
     */
    public CompletionStage<Throwable> failed() {
        return failed.minimalCompletionStage();
    }

    /**
     * Returns whether the storage has failed permanently.
     *
     * @return true once {@link #failed()} has completed
     */
    public boolean isFailed() {
        return failed.isDone();
    }

    /**
     * Returns the source of the storage's metrics. Internal: it may change in any build.
     *
     * @return the monitor
     */
    public StorageMonitor monitor() {
        return monitor;
    }

    /** Returns the storage, opening it if necessary. */
    synchronized Storage opened() {
        if (refusal != null) {
            throw refusal;
        }
        if (storage == null) {
            try {
                storage = openConfigured();
            } catch (StorageException e) {
                refusal = e;
                LOG.error("[storage] {}", e.getMessage());
                fail(e);
                throw e;
            }
            storage.journal().waitWhenFull();
            monitor.opened(storage.journal(), Path.of(config.getString("murmuration.data-dir")));
            storage.journal().failed().thenAccept(this::fail);
            storage.snapshots().failed().thenAccept(this::fail);
        }
        return storage;
    }

    /**
     * Notifies listeners on a separate thread. A listener may call {@code System.exit}, which waits for actors that
     * wait for their writes, so it must not block a storage thread for long. The short wait lets it halt the process
     * before the failure causes further errors.
     */
    private void fail(Throwable why) {
        Thread notifier = new Thread(() -> failed.complete(why), "murmuration-storage-failed");
        notifier.setDaemon(true);
        notifier.start();
        try {
            notifier.join(LISTENER_WAIT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Storage openConfigured() {
        try {
            if (!config.hasPath("murmuration.node")) {
                throw new StorageException("murmuration.node is not set; give this node a name that stays the same"
                        + " across restarts, because its data directory is bound to it.");
            }
            JournalSettings settings = JournalSettings.of(
                    config.getBytes("murmuration.journal.segment-bytes"),
                    config.getBytes("murmuration.journal.queue-bytes"));
            Path folder = Path.of(config.getString("murmuration.data-dir"));
            return Storage.open(
                    disks.apply(new LocalDisk()),
                    folder,
                    config.getString("murmuration.node"),
                    settings.fitting(volumeBytes(folder)));
        } catch (ConfigException | InvalidPathException e) {
            throw new StorageException("The storage configuration cannot be read (" + e.getMessage() + ").", e);
        }
    }

    private static long volumeBytes(Path folder) {
        File directory = folder.resolve(Storage.JOURNAL_DIRECTORY).toFile().getAbsoluteFile();
        while (!directory.exists() && directory.getParentFile() != null) {
            directory = directory.getParentFile();
        }
        return directory.getTotalSpace();
    }

    private synchronized void close() {
        if (refusal == null) {
            refusal = new StorageException("The storage is closed because the ActorSystem has terminated.");
        }
        if (storage != null) {
            try {
                storage.close();
            } catch (IOException e) {
                LOG.warn("[storage] could not close the data directory cleanly ({})", e.toString());
            }
            storage = null;
        }
    }
}
