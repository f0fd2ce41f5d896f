package io.murmuration.tool.recovery;

import io.murmuration.actor.StoredForms;
import io.murmuration.actor.StoredForms.SnapshotHead;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.SuccessorRecords;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.JournalInspection.SnapshotEntry;
import io.murmuration.persistence.OfflineStorage;
import io.murmuration.tool.backup.AdvanceOption;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.journal.ReplicaFacts;
import io.murmuration.tool.journal.StartingSnapshot;
import io.murmuration.tool.journal.StoredTable;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What one replica has stored, read by the rules of its own start.
 *
 * @param journal its log, with only an outline of the committed entries before the snapshot
 * @param snapshot the last index of the snapshot from which it starts, or 0 if it starts from the initial state
 * @param table the entities of that snapshot, or null if it has none
 * @param snapshotOwners the persistence ids of all its snapshots, including those of other incarnations
 */
record Survivor(
        ReplicaFacts.Name name,
        Recovered journal,
        long snapshot,
        @Nullable StoredTable table,
        long highestSequenceNr,
        Set<String> snapshotOwners) {
    static final String ALTERNATIVES = " Recover from another member, or restore a backup.";

    /** The replica holds no whole state. */
    static final class Unusable extends Exception {
        private static final long serialVersionUID = 1L;

        Unusable(String message) {
            super(message);
        }
    }

    /** Throws unless the replica holds a whole state. */
    static Survivor read(JournalInspection inspection, String group, ByteProgress progress) {
        ReplicaFacts.Name name = ReplicaFacts.Name.withRecordsOrSnapshots(inspection).stream()
                .filter(each -> each.group().equals(group))
                .findFirst()
                .orElseGet(() -> ReplicaFacts.choose(inspection, group, inspection.node())
                        .name());
        try {
            return read(inspection, name, progress);
        } catch (Unusable e) {
            throw refusal(e.getMessage() + ALTERNATIVES);
        }
    }

    /** Requires a journal that has passed {@link LossOptions#check}. */
    static Survivor read(JournalInspection inspection, ReplicaFacts.Name name, ByteProgress progress) throws Unusable {
        try {
            return replay(inspection, name, progress);
        } catch (InvariantViolation | CodecException e) {
            throw new Unusable("The records of group " + name.group() + " cannot be used: " + e.getMessage());
        }
    }

    private static Survivor replay(JournalInspection inspection, ReplicaFacts.Name name, ByteProgress progress)
            throws Unusable {
        Recovered journal = readLog(inspection, name, new Replay(0));
        if (journal.group() == null) {
            throw new Unusable(name.node() + " holds no data of group " + name.group()
                    + ": it has never joined, or its replica was removed or deleted.");
        }
        List<SnapshotEntry> snapshots = snapshots(inspection, name);
        StartingSnapshot start = StartingSnapshot.find(inspection, name, journal.incarnation(), progress);
        SnapshotEntry newest = start.usable();
        SnapshotHead head = newest == null
                ? new SnapshotHead(journal.group(), EntryId.NONE, Members.NONE)
                : StoredForms.snapshotHead(newest.beginning());
        StartingPoint point = StartingPoint.of(journal, head.last(), head.members());
        if (point.state() == StartingPoint.State.LOST) {
            throw new Unusable("The log of group " + name.group() + " on " + name.node() + " begins after "
                    + point.recovered().base()
                    + ", and no intact snapshot here covers that. "
                    + (start.skipped().isEmpty()
                            ? "Recovery needs the embedded snapshot store."
                            : start.skipped().get(0).advice()));
        }
        if (point.recovered().last().equals(EntryId.NONE)) {
            throw new Unusable(name.node() + " has received no entry of group " + name.group()
                    + ", so a recovery would start from nothing.");
        }
        // The snapshot's last entry is kept too, because it may tell the time of the last write.
        Recovered needed =
                readLog(inspection, name, Replay.keepingFrom(head.last().index()));
        long highest = highest(inspection, name);
        Set<String> owners =
                snapshots.stream().map(SnapshotEntry::persistenceId).collect(Collectors.toSet());
        return new Survivor(
                name,
                StartingPoint.of(needed, head.last(), head.members()).recovered(),
                head.last().index(),
                newest == null ? null : StoredTable.of(inspection.folder(), name.group(), newest),
                highest,
                owners);
    }

    private static Recovered readLog(JournalInspection inspection, ReplicaFacts.Name name, Replay replay)
            throws Unusable {
        return inspection.lostEnd() == null
                ? replayFrom(1, inspection, name, replay)
                : remainder(inspection, name, replay);
    }

    private static Recovered replayFrom(
            long sequenceNr, JournalInspection inspection, ReplicaFacts.Name name, Replay replay) {
        inspection.events(
                name.persistenceId(), sequenceNr, Long.MAX_VALUE, event -> replay.add(ReplicaFacts.decode(event)));
        return replay.result();
    }

    /**
     * What is left after the journal has lost its end. Records before a gap are not used, because lost ones may have
     * replaced their entries. If the log's base is lost, the newest snapshot takes the log's place.
     */
    private static Recovered remainder(JournalInspection inspection, ReplicaFacts.Name name, Replay replay)
            throws Unusable {
        long highest = highest(inspection, name);
        long gapEnd = inspection.lost().stream()
                .filter(lost -> lost.persistenceId().equals(name.persistenceId()) && lost.to() < highest)
                .mapToLong(JournalInspection.Lost::to)
                .max()
                .orElse(0);
        try {
            Recovered journal = replayFrom(gapEnd + 1, inspection, name, replay);
            return journal.group() == null || journal.incarnation() == null ? fromSnapshot(inspection, name) : journal;
        } catch (InvariantViolation incomplete) {
            return fromSnapshot(inspection, name);
        }
    }

    private static Recovered fromSnapshot(JournalInspection inspection, ReplicaFacts.Name name) throws Unusable {
        SnapshotEntry newest = snapshots(inspection, name).stream()
                .filter(SnapshotEntry::intact)
                .max(Comparator.comparingLong(SnapshotEntry::sequenceNr))
                .orElseThrow(() -> new Unusable("Neither a usable log nor a snapshot of group " + name.group()
                        + " is left on " + name.node() + "."));
        SnapshotHead head = StoredForms.snapshotHead(newest.beginning());
        UUID incarnation = UUID.fromString(
                newest.persistenceId().substring(name.persistenceId().length() + 1));
        Ballot ballot = new Ballot(head.last().term(), null);
        Replay replay = new Replay();
        replay.add(new StoreRecord.SnapshotInstalled(
                new StoreRecord.Base(head.group(), incarnation, head.members(), head.members(), ballot, head.last()),
                null));
        return replay.result();
    }

    /** The snapshots of all incarnations of a replica. */
    static List<SnapshotEntry> snapshots(JournalInspection inspection, ReplicaFacts.Name name) {
        return inspection.snapshots().stream()
                .filter(each -> each.persistenceId().startsWith(name.persistenceId() + "|"))
                .toList();
    }

    private static long highest(JournalInspection inspection, ReplicaFacts.Name name) {
        return inspection.streams().stream()
                .filter(stream -> stream.persistenceId().equals(name.persistenceId()))
                .mapToLong(JournalInspection.Stream::highest)
                .sum();
    }

    static CommandException refusal(String message) {
        return CommandException.problem("unrecoverable", message + " Nothing was changed.");
    }

    static CommandException failure(IOException cause) {
        return CommandException.unusable("The recovery has failed (" + cause
                + "). No data was lost. Free some disk space or repair the disk, and run the command again.");
    }

    /** Where the log of the recovered group begins. */
    EntryId start(AdvanceOption advance) {
        return advance.after(journal.last().index(), journal.ballot().term());
    }

    UUID group() {
        return Objects.requireNonNull(journal.group());
    }

    Peer self() {
        return new Peer(name.node(), Objects.requireNonNull(journal.incarnation()));
    }

    /** The last index that is known to be committed. */
    long commit() {
        return Math.max(snapshot, journal.commit());
    }

    /**
     * Replaces the replica with the only member of a new group. One atomic journal write makes the switch, so a node
     * that starts after a crash finds either the old replica or the new one.
     */
    UUID recover(OfflineStorage storage, EntryId start, ByteProgress progress) throws IOException {
        requireUnchanged(storage);
        RestorePoint point = SuccessorRecords.recoveryPoint(
                journal, name.node(), UUID.randomUUID().getMostSignificantBits(), start);
        List<Entry> tail = SuccessorRecords.tail(journal, snapshot);
        SuccessorWriter writer = new SuccessorWriter(storage, name.group(), name.node());
        writer.saveSnapshot(point, tail, previous(storage, progress));
        UUID id = point.groupId(UUID.randomUUID());
        writer.append(SuccessorRecords.recovered(journal, point, writer.self(), id));
        for (String obsolete : snapshotOwners) {
            storage.deleteSnapshots(obsolete);
        }
        storage.deleteEvents(name.persistenceId(), highestSequenceNr);
        return id;
    }

    private PreviousSnapshot previous(OfflineStorage storage, ByteProgress progress) throws IOException {
        if (snapshot == 0) {
            return PreviousSnapshot.NONE;
        }
        String owner = name.persistenceId() + "|" + self().incarnation();
        long bytes = storage.snapshotBytes(owner, snapshot);
        String task = "Recovering group " + name.group();
        return new PreviousSnapshot(
                owner,
                snapshot,
                bytes,
                table == null ? null : table.prefix(),
                out -> storage.copySnapshot(owner, snapshot, progress.counting(task, bytes, out)));
    }

    /** Deletes the snapshots of other incarnations, which an interrupted recovery leaves behind. */
    void deleteLeftovers(OfflineStorage storage) throws IOException {
        requireUnchanged(storage);
        for (String owner : snapshotOwners) {
            if (!owner.endsWith("|" + self().incarnation())) {
                storage.deleteSnapshots(owner);
            }
        }
    }

    private void requireUnchanged(OfflineStorage storage) {
        if (storage.highestSequenceNr(name.persistenceId()) != highestSequenceNr) {
            throw CommandException.unusable(
                    name.node() + " has run since its data was read. Stop it, and run the command again.");
        }
    }
}
