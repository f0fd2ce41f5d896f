package io.murmuration.persistence.snapshot;

import io.murmuration.persistence.StorageException;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import io.murmuration.persistence.disk.VolumeEntries;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a node's snapshots, one file each. A save writes a temporary file, fsyncs it, renames it and fsyncs the
 * directory.
 *
 * <p>A snapshot is acknowledged only when it would survive a power failure. A failed save leaves the other snapshots
 * untouched and may be retried, but a failed fsync is final, as in the journal. Thread-safe; the methods block on disk
 * I/O.
 */
public final class SnapshotDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);
    public static final String SUFFIX = ".snapshot";
    public static final String UNFINISHED_SUFFIX = ".tmp";
    private static final int NAME_LENGTH_MAX = 240;
    /** The timestamp of a snapshot whose head is corrupt. */
    private static final long DAMAGED = -1;
    /** The timestamp of a snapshot whose head could not be read. It may be intact, so the read is retried. */
    private static final long UNREAD = -2;

    private final Disk disk;
    private final Path folder;
    private final Supplier<? extends Checksum> checksums;
    private final Map<String, NavigableMap<Long, Long>> timestamps = new HashMap<>();
    private final CompletableFuture<Throwable> failed = new CompletableFuture<>();

    private SnapshotDirectory(Disk disk, Path folder, Supplier<? extends Checksum> checksums) {
        this.disk = disk;
        this.folder = folder;
        this.checksums = checksums;
    }

    /** Lists the snapshots in a directory and deletes unfinished files. */
    public static SnapshotDirectory open(Disk disk, Path folder, Supplier<? extends Checksum> checksums)
            throws IOException {
        SnapshotDirectory snapshots = new SnapshotDirectory(disk, folder, checksums);
        for (String name : VolumeEntries.listWithout(disk, folder)) {
            if (name.endsWith(UNFINISHED_SUFFIX)) {
                disk.delete(folder.resolve(name));
            } else {
                snapshots.take(name);
            }
        }
        // A rename by the previous process may not be durable yet.
        disk.forceFolder(folder);
        return snapshots;
    }

    private void take(String name) {
        Name parsed = Name.of(name);
        if (parsed == null) {
            LOG.warn("[snapshots] ignored a file that is not a snapshot file={}", folder.resolve(name));
        } else {
            put(parsed.persistenceId, parsed.sequenceNr, readTimestamp(parsed));
        }
    }

    /** The parsed name of a snapshot file. */
    public record Name(String persistenceId, long sequenceNr) {

        /** Parses a file name; null unless it is exactly a name that the store would write. */
        public static @Nullable Name of(String file) {
            int at = file.lastIndexOf('@');
            if (at < 0 || !file.endsWith(SUFFIX)) {
                return null;
            }
            try {
                Name name = new Name(
                        URLDecoder.decode(file.substring(0, at), StandardCharsets.UTF_8),
                        Long.parseLong(file.substring(at + 1, file.length() - SUFFIX.length())));
                return name.file().equals(file) ? name : null;
            } catch (IllegalArgumentException e) {
                return null;
            }
        }

        /** The name as the store writes it. */
        String file() {
            return URLEncoder.encode(persistenceId, StandardCharsets.UTF_8) + '@' + sequenceNr + SUFFIX;
        }

        /** Throws if the snapshot does not match this name, which means that the file was renamed or copied. */
        public void requireOf(SnapshotRecord found, Path path) throws SnapshotFile.CorruptSnapshotException {
            Name own = new Name(found.persistenceId(), found.sequenceNr());
            if (!own.equals(this)) {
                throw new SnapshotFile.CorruptSnapshotException(
                        path,
                        0,
                        "its content does not match its name, and belongs in " + own.file()
                                + "; it was renamed or copied.");
            }
        }
    }

    /** Never throws for a bad file: one bad sector must not prevent a start, and the snapshot may never be needed. */
    private long readTimestamp(Name name) {
        Path path = folder.resolve(name.file());
        try (Disk.File file = disk.openForReading(path)) {
            SnapshotRecord found = SnapshotFile.readHead(file, path, checksums).withoutState();
            name.requireOf(found, path);
            return found.timestamp();
        } catch (SnapshotFile.CorruptSnapshotException e) {
            LOG.warn("[snapshots] found a corrupt snapshot ({}); it will not be used", e.getMessage());
            return DAMAGED;
        } catch (IOException e) {
            LOG.warn("[snapshots] could not read a snapshot; check the disk file={}", path, e);
            return UNREAD;
        }
    }

    /** Stores a snapshot durably; one of the same persistence id and sequence number is replaced. */
    public void save(SnapshotRecord snapshot) throws IOException {
        save(snapshot, file -> SnapshotFile.write(file, snapshot, checksums));
    }

    /** Writes the content of a snapshot file. */
    @FunctionalInterface
    public interface Content {
        void writeTo(Disk.File file) throws IOException;
    }

    /** Like {@link #save(SnapshotRecord)}, for a state that is not in memory. */
    public void save(SnapshotRecord snapshot, Content content) throws IOException {
        requireUsable();
        Path target = pathOf(snapshot.persistenceId(), snapshot.sequenceNr());
        // Use a unique name, because an earlier actor instance in this process may still be writing a snapshot.
        Path temporary = folder.resolve(UUID.randomUUID() + UNFINISHED_SUFFIX);
        try {
            try (Disk.File file = disk.create(temporary)) {
                content.writeTo(file);
                force(() -> file.force(true), temporary);
            }
            disk.rename(temporary, target);
        } catch (IOException | RuntimeException e) {
            DiskIo.deleteAfter(e, disk, temporary);
            throw e;
        }
        force(() -> disk.forceFolder(folder), folder);
        put(snapshot.persistenceId(), snapshot.sequenceNr(), snapshot.timestamp());
    }

    /**
     * Loads the newest snapshot in a range. Skips corrupt and unreadable ones with a warning.
     *
     * @throws StorageException if there are snapshots in the range and none can be read
     */
    public Optional<SnapshotRecord> load(String persistenceId, SnapshotRange range) {
        List<Long> candidates = matching(persistenceId, range);
        @Nullable IOException damage = null;
        for (long sequenceNr : candidates) {
            Path path = pathOf(persistenceId, sequenceNr);
            try (Disk.File file = disk.openForReading(path)) {
                SnapshotRecord found = SnapshotFile.read(file, path, checksums);
                new Name(persistenceId, sequenceNr).requireOf(found, path);
                return Optional.of(found);
            } catch (SnapshotFile.CorruptSnapshotException e) {
                damage = e;
                LOG.warn("[snapshots] skipped a corrupt snapshot ({}); trying the previous one", e.getMessage());
            } catch (IOException e) {
                damage = e;
                LOG.warn(
                        "[snapshots] skipped a snapshot that could not be read; trying the previous one. Check the"
                                + " disk file={}",
                        path,
                        e);
            }
        }
        if (damage != null) {
            throw new StorageException(
                    "Every snapshot of " + persistenceId + " in the requested range is corrupt or unreadable ("
                            + damage.getMessage()
                            + "). The state must come from another node; never restore an older copy of the data"
                            + " directory.",
                    damage);
        }
        return Optional.empty();
    }

    /** Durably deletes the snapshots in a range, including corrupt ones. */
    public void delete(String persistenceId, SnapshotRange range) throws IOException {
        requireUsable();
        List<Long> doomed = matching(persistenceId, range);
        for (long sequenceNr : doomed) {
            Long timestamp = forget(persistenceId, sequenceNr);
            try {
                if (timestamp != null) {
                    disk.delete(pathOf(persistenceId, sequenceNr));
                }
            } catch (NoSuchFileException gone) {
                // That is the wanted result.
            } catch (IOException failure) {
                // Otherwise the next deletion would succeed, although the file is still there.
                put(persistenceId, sequenceNr, Objects.requireNonNull(timestamp));
                throw failure;
            }
        }
        if (!doomed.isEmpty()) {
            force(() -> disk.forceFolder(folder), folder);
        }
    }

    /** Completes with the reason when an fsync has failed. */
    public CompletionStage<Throwable> failed() {
        return failed;
    }

    private void requireUsable() {
        Throwable reason = failed.getNow(null);
        if (reason != null) {
            throw new StorageException(String.valueOf(reason.getMessage()), reason);
        }
    }

    /** An fsync of a file or a directory. */
    @FunctionalInterface
    private interface Force {
        void run() throws IOException;
    }

    private void force(Force force, Path what) throws IOException {
        try {
            force.run();
        } catch (IOException e) {
            StorageException reason = new StorageException(
                    "The snapshot store could not fsync " + what + " (" + e
                            + ") and accepts no more writes in this process; repair the disk, then start the node"
                            + " again.",
                    e);
            if (failed.complete(reason)) {
                LOG.error("[snapshots] {}", reason.getMessage(), e);
            }
            throw e;
        }
    }

    private synchronized void put(String persistenceId, long sequenceNr, long timestamp) {
        timestamps.computeIfAbsent(persistenceId, any -> new TreeMap<>()).put(sequenceNr, timestamp);
    }

    /** Returns its timestamp if it was known, so that only one of two concurrent deletions deletes the file. */
    private synchronized @Nullable Long forget(String persistenceId, long sequenceNr) {
        NavigableMap<Long, Long> known = timestamps.get(persistenceId);
        Long timestamp = known == null ? null : known.remove(sequenceNr);
        if (known != null && known.isEmpty()) {
            timestamps.remove(persistenceId);
        }
        return timestamp;
    }

    /** The sequence numbers of a range from the newest to the oldest. */
    private List<Long> matching(String persistenceId, SnapshotRange range) {
        // Reread unknown timestamps, or an intact snapshot outside the time range could be deleted or returned.
        for (long sequenceNr : unread(persistenceId)) {
            found(persistenceId, sequenceNr, readTimestamp(new Name(persistenceId, sequenceNr)));
        }
        return known(persistenceId, range);
    }

    private synchronized List<Long> unread(String persistenceId) {
        return timestamps.getOrDefault(persistenceId, new TreeMap<>()).entrySet().stream()
                .filter(snapshot -> snapshot.getValue() == UNREAD)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Records a reread timestamp, unless the snapshot was deleted or replaced meanwhile. */
    private synchronized void found(String persistenceId, long sequenceNr, long timestamp) {
        timestamps.getOrDefault(persistenceId, new TreeMap<>()).replace(sequenceNr, UNREAD, timestamp);
    }

    private synchronized List<Long> known(String persistenceId, SnapshotRange range) {
        List<Long> matching = new ArrayList<>();
        NavigableMap<Long, Long> known = timestamps.getOrDefault(persistenceId, new TreeMap<>());
        known.descendingMap().forEach((sequenceNr, timestamp) -> {
            // If the head is unreadable, match by sequence number only.
            long time = timestamp == DAMAGED || timestamp == UNREAD ? range.timestampMin() : timestamp;
            if (range.contains(sequenceNr, time)) {
                matching.add(sequenceNr);
            }
        });
        return matching;
    }

    public Path pathOf(String persistenceId, long sequenceNr) {
        String name = new Name(persistenceId, sequenceNr).file();
        if (name.length() > NAME_LENGTH_MAX) {
            throw new StorageException("The persistence id " + persistenceId + " results in a file name"
                    + " of " + name.length()
                    + " characters, more than " + NAME_LENGTH_MAX + "; choose a shorter group or node name.");
        }
        return folder.resolve(name);
    }
}
