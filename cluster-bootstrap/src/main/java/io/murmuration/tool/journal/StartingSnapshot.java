package io.murmuration.tool.journal;

import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.JournalInspection.SnapshotEntry;
import io.murmuration.tool.cli.ByteProgress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot that a replica would load at its start: the newest intact one of its incarnation that has its entities.
 * Those before it are not examined, because a replica may delete their entities first.
 *
 * @param usable that snapshot, or null if there is none
 * @param skipped the intact snapshots after it, newest first
 */
public record StartingSnapshot(@Nullable SnapshotEntry usable, List<Skipped> skipped) {

    /**
     * A snapshot whose entities cannot be used.
     *
     * @param problem a clause about the source
     */
    public record Skipped(long index, Path source, String problem) {

        public String advice() {
            return "The entities of the snapshot at index " + index + " are in " + source + ", which " + problem
                    + ". If tables is a separate volume, check that it is mounted.";
        }
    }

    public static StartingSnapshot find(
            JournalInspection inspection, ReplicaFacts.Name name, @Nullable UUID incarnation, ByteProgress progress) {
        String owner = name.persistenceId() + "|" + incarnation;
        List<SnapshotEntry> newestFirst = inspection.snapshots().stream()
                .filter(each -> each.intact() && each.persistenceId().equals(owner))
                .sorted(Comparator.comparingLong(SnapshotEntry::sequenceNr).reversed())
                .toList();
        List<Skipped> skipped = new ArrayList<>();
        for (SnapshotEntry snapshot : newestFirst) {
            StoredTable table = StoredTable.of(inspection.folder(), name.group(), snapshot);
            String problem = table == null ? null : table.problem(progress);
            if (table == null || problem == null) {
                return new StartingSnapshot(snapshot, skipped);
            }
            skipped.add(new Skipped(snapshot.sequenceNr(), Objects.requireNonNull(table.source()), problem));
        }
        return new StartingSnapshot(null, skipped);
    }
}
