package io.murmuration.persistence.directory;

import io.murmuration.persistence.DamagedJournalException;
import io.murmuration.persistence.StorageException;
import io.murmuration.persistence.disk.DirectoryInUseException;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import io.murmuration.persistence.disk.DiskSpace;
import io.murmuration.persistence.journal.DurableMark;
import io.murmuration.persistence.journal.Journal;
import io.murmuration.persistence.journal.JournalFiles;
import io.murmuration.persistence.journal.JournalIndex;
import io.murmuration.persistence.journal.JournalSettings;
import io.murmuration.persistence.journal.LostEnd;
import io.murmuration.persistence.journal.SegmentId;
import io.murmuration.persistence.journal.SegmentWriter;
import io.murmuration.persistence.snapshot.SnapshotDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open data directory: its lock, its journal and its snapshots.
 *
 * <p>Opening either succeeds with all recovered data durable, or throws an exception that gives the remedy.
 */
public final class Storage implements AutoCloseable {

    public static final String LOCK_FILE = "lock";
    public static final String JOURNAL_DIRECTORY = "journal";
    public static final String SNAPSHOT_DIRECTORY = "snapshots";
    /** Exists while a tool fills a new directory, so that no node starts on a part of the data. */
    public static final String INCOMPLETE_FILE = "restore.incomplete";
    /**
     * The limit for the URL-encoded node name, which shares file names with a group name. A non-ASCII letter takes six
     * characters or more.
     */
    private static final int NODE_NAME_LENGTH_MAX = 91;

    private static final Logger LOG = LoggerFactory.getLogger(Storage.class);

    private final Closeable lock;
    private final Journal journal;
    private final SnapshotDirectory snapshots;

    private Storage(Closeable lock, Journal journal, SnapshotDirectory snapshots) {
        this.lock = lock;
        this.journal = journal;
        this.snapshots = snapshots;
    }

    /**
     * Opens a data directory.
     *
     * @param folder the directory; created if it is missing and its parent exists
     * @param node the name of the node to which it must belong
     * @throws StorageException if the directory cannot be used, is in use, belongs to another node or is corrupt
     */
    public static Storage open(Disk disk, Path folder, String node, JournalSettings settings) {
        return open(disk, folder, node, settings, false);
    }

    /** With {@code acceptLoss}, it also opens a journal that has lost its end, and begins an {@link AcceptedLoss}. */
    public static Storage open(Disk disk, Path folder, String node, JournalSettings settings, boolean acceptLoss) {
        requireName(node);
        Path absolute = folder.toAbsolutePath().normalize();
        try {
            createIfMissing(disk, absolute);
            Closeable lock = disk.lock(absolute.resolve(LOCK_FILE));
            try {
                DataDirectory.refuseInterruptedRestore(disk, absolute);
                return openLocked(disk, absolute, node, settings, lock, acceptLoss);
            } catch (IOException | RuntimeException e) {
                DiskIo.closeAfter(e, lock);
                throw e;
            }
        } catch (DirectoryInUseException e) {
            throw new StorageException(
                    "The data directory " + absolute + " is in use: " + e.getMessage()
                            + ". Stop the other process, or give this node its own murmuration.data-dir.",
                    e);
        } catch (IOException e) {
            DiskSpace.refuseIfFull(disk, absolute, SegmentWriter.bytesToStart(settings, new JournalIndex(), null), e);
            throw new StorageException(
                    "The data directory " + absolute + " cannot be used (" + e
                            + "). Give this user read and write permission, free some disk space, or set"
                            + " murmuration.data-dir to another directory.",
                    e);
        }
    }

    public static Storage openLocked(
            Disk disk, Path folder, String node, JournalSettings settings, Closeable lock, boolean acceptLoss)
            throws IOException {
        Identity known = Identity.read(disk, folder);
        if (known != null && !known.node().equals(node)) {
            throw new StorageException("The data directory " + folder + " belongs to node " + known.node()
                    + ", but this is node " + node
                    + ". Set murmuration.data-dir to this node's directory, or correct murmuration.node.");
        }
        AcceptedLoss loss = new AcceptedLoss(disk, folder);
        if (acceptLoss) {
            loss.begin();
        } else if (loss.exists()) {
            throw loss.refusal();
        }
        Path journalDirectory = folder.resolve(JOURNAL_DIRECTORY);
        Path snapshotFolder = folder.resolve(SNAPSHOT_DIRECTORY);
        createIfMissing(disk, journalDirectory);
        createIfMissing(disk, snapshotFolder);
        Identity identity = known == null ? new Identity(node, UUID.randomUUID()) : known;
        if (known == null || !acceptLoss) {
            prepareJournalDirectory(disk, folder, journalDirectory, known);
        }
        DurableMark mark = readMark(disk, folder, identity);
        SnapshotDirectory snapshots = SnapshotDirectory.open(disk, snapshotFolder, settings.checksums());
        Journal journal = Journal.open(disk, journalDirectory, identity.journal(), settings, mark, acceptLoss);
        try {
            if (known == null) {
                identity.write(disk, folder);
            }
            journal.keepMarkIn(folder);
            return new Storage(lock, journal, snapshots);
        } catch (IOException | RuntimeException e) {
            DiskIo.closeAfter(e, journal);
            throw e;
        }
    }

    private static @Nullable DurableMark readMark(Disk disk, Path folder, Identity identity) throws IOException {
        DurableMark mark = DurableMark.read(disk, folder);
        Path file = folder.resolve(DurableMark.FILE);
        if (mark == null ? disk.exists(file) : !mark.journal().equals(identity.journal())) {
            LOG.warn(
                    "[journal] cannot check that the journal is complete (its mark is corrupt or from another journal,"
                            + " and will be replaced; if the directory is a copy,"
                            + " compare it with the original) file={}",
                    file);
        }
        return mark;
    }

    /** Distinguishes a first start, even an interrupted one, from a directory that has lost files. */
    private static void prepareJournalDirectory(Disk disk, Path folder, Path journalDirectory, @Nullable Identity known)
            throws IOException {
        JournalFiles files = JournalFiles.list(disk, journalDirectory);
        refuseIncomplete(disk, folder, journalDirectory, files, known);
        if (known == null && !files.numbers().isEmpty()) {
            disk.delete(journalDirectory.resolve(SegmentId.fileName(1)));
            disk.forceFolder(journalDirectory);
        }
    }

    /** Throws if the directory has lost its journal or its {@code node.id}. */
    public static void refuseIncomplete(
            Disk disk, Path folder, Path journalDirectory, JournalFiles files, @Nullable Identity known)
            throws IOException {
        if (known != null && files.numbers().isEmpty()) {
            throw LostEnd.at(
                    journalDirectory,
                    0,
                    "the journal of node " + known.node() + " existed here, but all its segments are gone.");
        }
        if (known == null && !files.isUnused(disk, journalDirectory)) {
            throw new DamagedJournalException(
                    folder.resolve(Identity.FILE), 0, "the file is missing although the directory holds a journal.");
        }
        if (known == null && disk.exists(folder.resolve(DurableMark.FILE))) {
            throw new DamagedJournalException(
                    folder.resolve(Identity.FILE),
                    0,
                    "the file is missing, and so are the journal's records, although " + DurableMark.FILE
                            + " shows that a node has run here.",
                    "If the directory is an incomplete copy, copy it again."
                            + " To replace the disk, use an empty directory.");
        }
    }

    /** Fsyncs the parent even if the directory exists, because an earlier start may have crashed before doing so. */
    public static void createIfMissing(Disk disk, Path folder) throws IOException {
        Path parent = folder.getParent();
        if (disk.isFolder(folder)) {
            if (parent != null) {
                disk.forceFolder(parent);
            }
            return;
        }
        if (disk.exists(folder)) {
            throw new StorageException("The data directory " + folder
                    + " is a file, not a directory. Move it away, or set murmuration.data-dir to another path.");
        }
        if (parent != null && !disk.exists(parent)) {
            // Creating it could hide a volume that is not mounted, and start the node without its data.
            throw new StorageException("The data directory " + folder + " cannot be created because " + parent
                    + " does not exist. If it belongs on a volume, mount that. Otherwise create it with mkdir -p, or"
                    + " correct --data-dir (murmuration.data-dir).");
        }
        if (parent == null || !disk.isFolder(parent)) {
            throw new StorageException("The data directory " + folder + " cannot be created because " + parent
                    + " is not a directory. Move it away, or set murmuration.data-dir to another path.");
        }
        disk.createFolder(folder);
        disk.forceFolder(parent);
    }

    public static void requireName(String node) {
        if (node.isBlank()
                || URLEncoder.encode(node, StandardCharsets.UTF_8).length() > NODE_NAME_LENGTH_MAX
                || node.chars().anyMatch(Character::isISOControl)) {
            throw new StorageException("murmuration.node is \"" + node + "\" but must be a name of 1 to "
                    + NODE_NAME_LENGTH_MAX + " printable characters that stays the same across restarts. The name is"
                    + " URL-encoded, so characters other than ASCII letters, digits, '.', '-' and '_' count as 3 to"
                    + " 12.");
        }
    }

    public Journal journal() {
        return journal;
    }

    public SnapshotDirectory snapshots() {
        return snapshots;
    }

    /** Finishes the pending writes, closes the files and releases the lock. Keeps the lock if the disk hangs. */
    @Override
    public void close() throws IOException {
        journal.close();
        lock.close();
    }
}
