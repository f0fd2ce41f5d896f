package io.murmuration.actor.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Explanation;
import io.murmuration.Finding;
import io.murmuration.Finding.Kind;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.TableView;
import io.murmuration.actor.memory.MemoryView;
import io.murmuration.actor.table.TableEngine.CacheUse;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.apply.schema.SchemaFinding;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.snapshot.SnapshotsView;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TableExplainerTest {

    private static final TableView HEAP =
            new TableView(false, 1, 200, 0, 0, false, CacheUse.NONE, "", List.of(), List.of());

    private final Situation situation = Situation.following();

    private static TableView disk(boolean full) {
        return new TableView(
                true, 10_000, 2_000_000, 900_000, 4_096, full, new CacheUse(1_999, 1, 50), "", List.of(), List.of());
    }

    private Explanation explained(TableView table) {
        return explained(table, StatusPart.Disk.AMPLE);
    }

    private Explanation explained(TableView table, StatusPart.Disk space) {
        StatusReplies replies = situation.replies();
        return Explainer.explain(replies.with(new StatusPart.OfMachine(
                replies.machine().applied(),
                0,
                true,
                table.full(),
                ManagedView.EMPTY,
                table,
                "",
                MemoryView.NONE,
                null,
                StatusPart.Folds.FINE,
                space)));
    }

    private String message(TableView table, Kind kind) {
        List<Finding> findings = explained(table).findings();
        assertThat(findings).extracting(Finding::kind).containsExactly(kind);
        return findings.get(0).message();
    }

    @Test
    void theSummaryGivesTheSizeAndTheCacheHits() {
        assertThat(explained(HEAP).summary()).endsWith("up to 1. Its table in the heap holds 1 entity in 200 bytes.");
        assertThat(explained(disk(false)).summary())
                .endsWith("Its table on disk holds 10,000 entities in 2,000,000 bytes, with 900,000 bytes of files and"
                        + " 4,096 of unwritten changes. This node's cache has served 99 % of 2,000 reads.");
        assertThat(explained(disk(false)).findings()).isEmpty();
    }

    @Test
    void findingsAboutTheSchemaLeaveReplicationHealthyAndPendingWorkIsOnlyInTheSummary() {
        List<SchemaFinding> schema = Stream.of(SchemaFinding.Kind.values())
                .filter(kind -> kind != SchemaFinding.Kind.DROPS_FIELDS)
                .map(kind -> new SchemaFinding(kind, kind + "."))
                .toList();

        Explanation explanation =
                explained(new TableView(false, 1, 200, 0, 0, false, CacheUse.NONE, "", List.of(), schema));

        assertThat(explanation.findings())
                .map(Finding::kind)
                .containsExactly(Kind.INDEX_INVALID, Kind.INDEX_BLOCKED, Kind.UNDECLARED_DATA, Kind.UPGRADE_FAILED);
        assertThat(explanation.replicatesWell()).isTrue();
        assertThat(explanation.summary()).endsWith("200 bytes. PENDING.");
    }

    @Test
    void aReleaseThatWouldDropFieldsHasTheFindingThatHoldsARollout() {
        List<SchemaFinding> schema = List.of(new SchemaFinding(SchemaFinding.Kind.DROPS_FIELDS, "It would."));

        assertThat(explained(new TableView(false, 1, 200, 0, 0, false, CacheUse.NONE, "", List.of(), schema))
                        .findings())
                .map(Finding::kind)
                .containsExactly(Kind.UNREADABLE_ENTITIES);
    }

    @Test
    void aWaitForTheTablesSnapshotIsReportedOnceItLasts() {
        situation.foldHangs = true;
        situation.proposes(2, 8);
        assertThat(explained(disk(true)).findings()).isEmpty();

        // The state machine answers its health probes while it waits.
        for (int i = 0; i < 20; i++) {
            situation.election.machinePulse(1, situation.now);
            situation.runs(Situation.T.dividedBy(10));
        }

        assertThat(message(disk(true), Kind.NOT_APPLIED))
                .contains("applied 1 of 3", "waits for a snapshot", "(4,096 bytes)", "murmuration.entities.memory-max")
                .doesNotContain("mutable");
    }

    @Test
    void aLargeGapNamesTheDiskOnlyIfTheTableIsOnIt() {
        situation.foldHangs = true;
        situation.proposes(1_500, 8);
        situation.runs(Situation.T.dividedBy(2));

        assertThat(message(disk(true), Kind.NOT_APPLIED)).contains("waits for a snapshot");
        assertThat(message(disk(false), Kind.NOT_APPLIED)).contains("is catching up", "not in the cache");
        assertThat(message(HEAP, Kind.NOT_APPLIED)).endsWith("too slow for the load.");
    }

    @Test
    void aFailedSnapshotOfATableInTheHeapNamesTheOtherStorage() {
        situation.snapshots = new SnapshotsView(null, List.of(), new SnapshotsView.Failure(1, "it is too large"));

        assertThat(message(HEAP, Kind.SNAPSHOT_FAILED)).contains("murmuration.entities.storage = disk");
        assertThat(message(disk(false), Kind.SNAPSHOT_FAILED)).endsWith("or its memory limit.");
    }

    @Test
    void aShortageOfDiskSpaceIsReportedAndHoldsNoRestartUp() {
        Explanation low = explained(HEAP, new StatusPart.Disk(DiskLevel.LOW, "Low."));
        Explanation full = explained(HEAP, new StatusPart.Disk(DiskLevel.EXHAUSTED, "Full."));

        assertThat(low.findings()).map(Finding::kind).containsExactly(Kind.DISK_LOW);
        assertThat(full.findings()).map(Finding::kind).containsExactly(Kind.DISK_FULL);
        assertThat(List.of(low, full)).allMatch(Explanation::replicatesWell);
    }
}
