package io.murmuration.persistence;

import io.murmuration.persistence.JournalInspection.Damage;
import io.murmuration.persistence.JournalInspection.Lost;
import io.murmuration.persistence.JournalInspection.SegmentFile;
import io.murmuration.persistence.JournalInspection.SnapshotEntry;
import io.murmuration.persistence.JournalInspection.TornTail;
import io.murmuration.persistence.JournalInspection.Use;
import io.murmuration.persistence.directory.AcceptedLoss;
import io.murmuration.persistence.directory.DataDirectory;
import io.murmuration.persistence.directory.Identity;
import io.murmuration.persistence.directory.Storage;
import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskIo;
import io.murmuration.persistence.disk.VolumeEntries;
import io.murmuration.persistence.journal.CorruptionScan;
import io.murmuration.persistence.journal.DurableMark;
import io.murmuration.persistence.journal.JournalFiles;
import io.murmuration.persistence.journal.JournalIndex;
import io.murmuration.persistence.journal.JournalSettings;
import io.murmuration.persistence.journal.Recovery;
import io.murmuration.persistence.journal.Salvage;
import io.murmuration.persistence.journal.Segment;
import io.murmuration.persistence.journal.SegmentHeader;
import io.murmuration.persistence.journal.SegmentId;
import io.murmuration.persistence.journal.SegmentWriter;
import io.murmuration.persistence.snapshot.SnapshotDirectory;
import io.murmuration.persistence.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads a data directory for an inspection, without changing it. {@link Recovery} decides whether the journal is
 * corrupt, and {@link Salvage} finds each corrupt location and the records that are still readable.
 */
final class InspectionReader {

    private static final String SNAPSHOT_REMEDY =
            "A node skips it and uses the previous snapshot. If none is intact, the node fetches the state from"
                    + " another member automatically while a majority is running.";

    private static final String NOT_A_SNAPSHOTS_NAME =
            "the name is not a valid snapshot name, so the file was renamed or copied.";
    private static final String SNAPSHOT_NAME_REMEDY =
            "A node ignores it. Restore its original name, or move it elsewhere.";

    private final Disk disk;
    private final Path folder;
    private final Path journal;
    private final JournalSettings settings =
            JournalSettings.of(JournalSettings.SEGMENT_BYTES_DEFAULT, JournalSettings.QUEUE_BYTES_DEFAULT);
    private final List<Damage> damages = new ArrayList<>();
    private final List<SegmentFile> segments = new ArrayList<>();
    private @Nullable Damage lostEnd;

    InspectionReader(Disk disk, Path folder) {
        this.disk = disk;
        this.folder = folder;
        this.journal = folder.resolve(Storage.JOURNAL_DIRECTORY);
    }

    /** Throws if the path is not a data directory, with a message that says which path to use. */
    static void requireDataDirectory(Disk disk, Path folder) throws IOException {
        String wanted = " Specify the node's murmuration.data-dir, which contains " + Identity.FILE + ", "
                + Storage.JOURNAL_DIRECTORY + " and " + Storage.SNAPSHOT_DIRECTORY + ".";
        if (!disk.exists(folder)) {
            throw new StorageException("There is no directory " + folder + "." + wanted);
        }
        if (!disk.isFolder(folder)) {
            throw new StorageException(folder + " is a file, not a directory." + wanted);
        }
        if (disk.isFolder(folder.resolve(Storage.JOURNAL_DIRECTORY)) || disk.exists(folder.resolve(Identity.FILE))) {
            return;
        }
        List<String> names = disk.list(folder);
        if (names.isEmpty()) {
            throw new StorageException("The directory " + folder + " is empty." + wanted);
        }
        if (names.stream().anyMatch(name -> SegmentId.numberOf(name) > 0)) {
            throw new StorageException("The directory " + folder + " is inside a data directory; specify its parent, "
                    + folder.getParent() + ".");
        }
        throw new StorageException("The directory " + folder + " holds no journal." + wanted);
    }

    JournalInspection.Contents read() throws IOException {
        DataDirectory.refuseInterruptedRestore(disk, folder);
        Identity identity = identity();
        JournalFiles files = disk.isFolder(journal)
                ? JournalFiles.listAll(disk, journal)
                : new JournalFiles(Collections.emptySortedSet(), List.of(), List.of(), List.of());
        refuseUnused(files, identity);
        for (Path file : files.foreign()) {
            String finding = DamagedJournalException.foreignFile(file).finding();
            damages.add(new Damage(file.toString(), 0, finding, "Move the file out of the journal directory."));
        }
        UUID id = identity == null ? idOf(files.numbers()) : identity.journal();
        SegmentWriter.Place place = new SegmentWriter.Place(disk, journal, id, settings);
        JournalIndex index;
        List<Lost> lost = List.of();
        TornTail tornTail = null;
        Salvage salvage;
        try {
            AcceptedLoss accepted = new AcceptedLoss(disk, folder);
            Recovery.Recovered recovered =
                    Recovery.read(place, files.numbers(), DurableMark.read(disk, folder), accepted.exists());
            index = recovered.index();
            salvage = Salvage.counting(index);
            CorruptionScan survey = CorruptionScan.of(place, files.numbers(), salvage);
            DamagedJournalException loss = accepted.exists() ? accepted.refusal() : recovered.lostEnd();
            if (loss != null && lostEnd == null) {
                lostEnd = add(loss);
                lost = lost(survey);
            }
            Segment last = recovered.last();
            if (last != null && recovered.torn()) {
                tornTail = new TornTail(last.id().in(journal).toString(), last.end());
            }
            describe(files, salvage, recovered.superseded());
        } catch (DamagedJournalException refusal) {
            salvage = Salvage.collecting(files.numbers());
            lost = lost(CorruptionScan.of(place, files.numbers(), salvage));
            index = salvage.index();
            add(refusal);
            salvage.damages().forEach(this::add);
            describe(files, salvage, 0);
        }
        List<SnapshotEntry> snapshots = snapshots();
        String node = identity == null ? "" : identity.node();
        return new JournalInspection.Contents(
                node, place, index, List.copyOf(segments), snapshots, List.copyOf(damages), lost, tornTail, lostEnd);
    }

    private static List<Lost> lost(CorruptionScan survey) {
        return survey.lost().stream()
                .map(each -> new Lost(each.name(), each.from(), each.to()))
                .toList();
    }

    private @Nullable Identity identity() throws IOException {
        try {
            return Identity.read(disk, folder);
        } catch (DamagedJournalException e) {
            add(e);
            return null;
        }
    }

    private void refuseUnused(JournalFiles files, @Nullable Identity identity) throws IOException {
        if (identity == null
                && damages.isEmpty()
                && files.foreign().isEmpty()
                && files.isUnused(disk, journal)
                && !disk.exists(folder.resolve(DurableMark.FILE))) {
            throw new StorageException("The data directory " + folder
                    + " holds no data yet, because the node's first start did not complete. Start the node, or"
                    + " specify the directory of a node that has run.");
        }
        if (!damages.isEmpty()) {
            return;
        }
        try {
            Storage.refuseIncomplete(disk, folder, journal, files, identity);
        } catch (DamagedJournalException e) {
            Damage damage = add(e);
            // With an identity, it is the segments that are missing.
            lostEnd = identity == null ? null : damage;
        }
    }

    /** Takes the journal id from the first valid segment header, for when {@code node.id} is unusable. */
    private UUID idOf(SortedSet<Long> numbers) throws IOException {
        for (long number : numbers) {
            ByteBuffer start = ByteBuffer.allocate(SegmentHeader.BYTES);
            try (Disk.File file = disk.openForReading(journal.resolve(SegmentId.fileName(number)))) {
                DiskIo.readFully(file, start, 0);
            }
            SegmentHeader header = SegmentHeader.decode(
                            start.flip(), settings.checksums().get())
                    .header();
            if (header != null) {
                return header.journal();
            }
        }
        return new UUID(0, 0);
    }

    private Damage add(DamagedJournalException damage) {
        Damage found = new Damage(damage.file(), damage.offset(), damage.finding(), damage.remedy());
        boolean known = damages.stream()
                .anyMatch(each -> each.file().equals(damage.file()) && each.offset() == damage.offset());
        if (!known) {
            damages.add(found);
        }
        return found;
    }

    private void describe(JournalFiles files, Salvage salvage, long superseded) throws IOException {
        for (long number : files.numbers()) {
            Use use = number == files.numbers().last() ? Use.LIVE : Use.SEALED;
            Path file = journal.resolve(SegmentId.fileName(number));
            segments.add(salvage.describe(number, file, number == superseded ? Use.SUPERSEDED : use, size(file)));
        }
        describe(files.spares(), Use.SPARE);
        describe(files.unfinished(), Use.UNFINISHED);
        describe(files.foreign(), Use.UNREADABLE);
    }

    private void describe(List<Path> files, Use use) throws IOException {
        for (Path file : files.stream().sorted().toList()) {
            segments.add(new SegmentFile(file.toString(), use, 0, size(file), 0, 0, 0));
        }
    }

    private long size(Path file) throws IOException {
        if (disk.isFolder(file)) {
            return 0;
        }
        try (Disk.File opened = disk.openForReading(file)) {
            return opened.size();
        }
    }

    private List<SnapshotEntry> snapshots() throws IOException {
        Path snapshots = folder.resolve(Storage.SNAPSHOT_DIRECTORY);
        List<SnapshotEntry> found = new ArrayList<>();
        if (disk.isFolder(snapshots)) {
            for (String name :
                    VolumeEntries.listWithout(disk, snapshots).stream().sorted().toList()) {
                SnapshotDirectory.Name parsed = SnapshotDirectory.Name.of(name);
                if (parsed != null) {
                    found.add(snapshot(snapshots.resolve(name), parsed));
                } else if (name.endsWith(SnapshotDirectory.SUFFIX)) {
                    damages.add(new Damage(
                            snapshots.resolve(name).toString(), 0, NOT_A_SNAPSHOTS_NAME, SNAPSHOT_NAME_REMEDY));
                }
            }
        }
        return found;
    }

    private SnapshotEntry snapshot(Path path, SnapshotDirectory.Name name) throws IOException {
        try (Disk.File file = disk.openForReading(path)) {
            long size = file.size();
            try {
                SnapshotFile.Head head = SnapshotFile.readHead(file, path, settings.checksums());
                name.requireOf(head.withoutState(), path);
                StateReader state = new StateReader();
                SnapshotFile.readBlocks(file, path, head, settings.checksums(), state::buffer, state::take);
                return entry(path, name, head.withoutState().timestamp(), size, true, state.beginning());
            } catch (SnapshotFile.CorruptSnapshotException e) {
                damages.add(new Damage(path.toString(), e.offset(), e.finding(), SNAPSHOT_REMEDY));
                return entry(path, name, 0, size, false, ByteBuffer.allocate(0));
            }
        }
    }

    private static SnapshotEntry entry(
            Path path, SnapshotDirectory.Name name, long timestamp, long size, boolean intact, ByteBuffer beginning) {
        return new SnapshotEntry(
                path.toString(),
                name.persistenceId(),
                name.sequenceNr(),
                timestamp,
                size,
                intact,
                beginning.asReadOnlyBuffer());
    }

    /** Reads all blocks of a state through one buffer, and keeps the beginning of the first block. */
    private static final class StateReader {

        private static final int BEGINNING_BYTES_MAX = 256 << 10;
        private ByteBuffer buffer = ByteBuffer.allocate(0);
        private @Nullable ByteBuffer beginning;

        ByteBuffer buffer(int bytes) {
            if (buffer.capacity() < bytes) {
                buffer = ByteBuffer.allocate(bytes);
            }
            return buffer.clear().limit(bytes);
        }

        void take(ByteBuffer block) {
            if (beginning == null) {
                byte[] first = new byte[Math.min(BEGINNING_BYTES_MAX, block.remaining())];
                block.duplicate().get(first);
                beginning = ByteBuffer.wrap(first);
            }
        }

        ByteBuffer beginning() {
            return beginning == null ? ByteBuffer.allocate(0) : beginning;
        }
    }
}
