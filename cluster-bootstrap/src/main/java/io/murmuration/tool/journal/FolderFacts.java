package io.murmuration.tool.journal;

import io.murmuration.actor.StoredForms;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.JournalInspection.Damage;
import io.murmuration.persistence.JournalInspection.Lost;
import io.murmuration.persistence.JournalInspection.SegmentFile;
import io.murmuration.persistence.JournalInspection.SnapshotEntry;
import io.murmuration.persistence.JournalInspection.Stream;
import io.murmuration.persistence.JournalInspection.TornTail;
import io.murmuration.tool.cli.ByteProgress;
import io.murmuration.tool.journal.ReplicaFacts.LostIndices;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that an inspection reports about a data directory, except the entries themselves.
 *
 * @param node the node that owns it; empty if that cannot be read
 * @param streams the persistence ids
 * @param replicas the recovered state of each replica
 * @param damages each corrupt location
 * @param lost what the corruption has destroyed
 * @param tornTail the incomplete write that a crash left, or null
 */
record FolderFacts(
        Path folder,
        String node,
        List<SegmentFile> segments,
        List<Stream> streams,
        List<ReplicaFacts> replicas,
        List<SnapshotFacts> snapshots,
        List<Damage> damages,
        List<LostPart> lost,
        @Nullable TornTail tornTail) {
    private static final String NO_STATE_REMEDY =
            "The node starts this group without a state and fetches it from another member automatically while a"
                    + " majority is running; a single-node group cannot recover this way. If"
                    + " murmuration.snapshot-plugin names another store, nothing is wrong: the snapshots are in that"
                    + " store.";

    private static final String NO_ENTITIES_REMEDY =
            "If tables is a separate volume, mount it, and include it in any copy of the data directory. Otherwise"
                    + " the node skips this snapshot.";

    /**
     * A snapshot and its position in the log.
     *
     * @param group the group's name; empty if the snapshot does not belong to a replica
     * @param last the last entry that it includes, or null if that cannot be read
     * @param table its entities, or null if it has none
     */
    record SnapshotFacts(
            SnapshotEntry entry,
            String group,
            @Nullable EntryId last,
            @Nullable StoredTable table) {
        static SnapshotFacts of(Path folder, SnapshotEntry entry) {
            String group = ReplicaFacts.Name.of(entry.persistenceId())
                    .map(ReplicaFacts.Name::group)
                    .orElse("");
            if (!entry.intact() || group.isEmpty()) {
                return new SnapshotFacts(entry, group, null, null);
            }
            try {
                return new SnapshotFacts(
                        entry,
                        group,
                        StoredForms.snapshotHead(entry.beginning()).last(),
                        StoredTable.of(folder, group, entry));
            } catch (CodecException e) {
                return new SnapshotFacts(entry, group, null, null);
            }
        }
    }

    /**
     * A range of records lost to corruption.
     *
     * @param lost the lost journal events
     * @param replica the replica that wrote them, or null if another persistent actor did
     * @param indices the affected part of the replica's log, or null
     */
    record LostPart(
            Lost lost,
            @Nullable ReplicaFacts replica,
            @Nullable LostIndices indices) {
        static LostPart of(Lost lost, List<ReplicaFacts> replicas) {
            for (ReplicaFacts replica : replicas) {
                for (LostIndices indices : replica.lost()) {
                    if (replica.persistenceId().equals(lost.persistenceId()) && indices.sequenceFrom() == lost.from()) {
                        return new LostPart(lost, replica, indices);
                    }
                }
            }
            return new LostPart(lost, null, null);
        }

        String words() {
            String events = lost.persistenceId()
                    + (lost.from() == lost.to()
                            ? ", sequence number " + lost.from()
                            : ", sequence numbers " + lost.from() + " to " + lost.to());
            return replica == null || indices == null
                    ? events
                    : events + ": of group " + replica.name().group() + " on node "
                            + replica.name().node() + " " + indices.words();
        }
    }

    static FolderFacts of(JournalInspection inspection, ByteProgress progress) {
        List<ReplicaFacts> replicas = ReplicaFacts.all(inspection);
        List<Damage> damages = new ArrayList<>(inspection.damages());
        for (ReplicaFacts replica : replicas) {
            String wrong = replica.wrong();
            // If records are lost, that already explains the inconsistency.
            if (wrong != null && replica.lost().isEmpty()) {
                String finding = "the records of " + replica.persistenceId() + " are inconsistent: " + wrong;
                damages.add(new Damage(
                        inspection.folder().resolve("journal").toString(), 0, finding, remedy(replica.name())));
            }
            StartingSnapshot start = StartingSnapshot.find(inspection, replica.name(), replica.incarnation(), progress);
            start.skipped().stream().findFirst().ifPresent(newest -> damages.add(damage(newest)));
            SnapshotEntry usable = start.usable();
            if (replica.base().index() > (usable == null ? 0 : usable.sequenceNr())) {
                String finding = "no snapshot here covers " + replica.base() + ", after which the log of group "
                        + replica.name().group() + " on node " + replica.name().node() + " begins.";
                damages.add(
                        new Damage(inspection.folder().resolve("snapshots").toString(), 0, finding, NO_STATE_REMEDY));
            }
        }
        return new FolderFacts(
                inspection.folder(),
                inspection.node(),
                inspection.segments(),
                inspection.streams(),
                replicas,
                inspection.snapshots().stream()
                        .map(each -> SnapshotFacts.of(inspection.folder(), each))
                        .toList(),
                List.copyOf(damages),
                inspection.lost().stream()
                        .map(lost -> LostPart.of(lost, replicas))
                        .toList(),
                inspection.tornTail());
    }

    private static String remedy(ReplicaFacts.Name name) {
        String text = "A node cannot start this group from these records, but it runs its other groups. If a majority"
                + " of this group is intact, start the node, and " + Remedy.forceErase(name.node()) + "."
                + Remedy.thenReplace(name.node());
        return Remedy.named(text, name.group());
    }

    private static Damage damage(StartingSnapshot.Skipped skipped) {
        String finding = "it holds the entities of the snapshot at index " + skipped.index() + ", but "
                + skipped.problem() + ".";
        return new Damage(skipped.source().toString(), 0, finding, NO_ENTITIES_REMEDY);
    }

    /** Whether a snapshot has its entities in a checkpoint, whose checksums were not verified. */
    boolean hasCheckpoints() {
        return snapshots.stream().map(SnapshotFacts::table).anyMatch(table -> table != null && table.isCheckpoint());
    }

    /** How many records can be read. */
    long records() {
        return segments.stream().mapToLong(SegmentFile::records).sum();
    }

    /** How many bytes were read and checked. */
    long bytes() {
        long log = segments.stream().mapToLong(SegmentFile::used).sum();
        return log + snapshots.stream().mapToLong(each -> each.entry().bytes()).sum();
    }

    /** How many entries the logs hold. */
    long entries() {
        return replicas.stream()
                .flatMap(replica -> replica.log().stream())
                .mapToLong(run -> run.last() - run.first() + 1)
                .sum();
    }
}
