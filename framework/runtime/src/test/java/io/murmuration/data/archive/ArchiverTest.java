package io.murmuration.data.archive;

import static io.murmuration.data.archive.ArchiverRig.INTERVAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.murmuration.data.archive.ArchiveSource.Layout;
import io.murmuration.data.archive.ArchiveSource.Readiness;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what an archiver copies, and when it ends a timeline. */
class ArchiverTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ArchiverRig rig = new ArchiverRig(cluster);

    @AfterEach
    void close() throws IOException {
        rig.close();
    }

    /** Leaves one restorable timeline, whose first log has 21 entries, with the term 2 from index 11 on. */
    private void begin() throws IOException {
        rig.rounds(1);
        cluster.first.write(9);
        cluster.first.elect(2);
        cluster.first.write(10);
        rig.rounds(1);
        rig.assertCurrent();
    }

    private void assertNewTimeline(String cause) throws IOException {
        rig.rounds(3);
        assertThat(rig.archive().timelines())
                .hasSize(2)
                .last()
                .satisfies(timeline -> assertThat(timeline.cause()).contains(cause));
        assertThat(rig.archive().intervals()).hasSize(2);
        assertThat(rig.archive().problems()).isEmpty();
        rig.assertCurrent();
    }

    @Test
    void copiesThroughElectionsLargeEntriesAndAnOutage() throws IOException {
        begin();
        cluster.second.largeIndex = 2;
        cluster.second.write(25);
        cluster.down.addAll(ScriptedCluster.NODES);
        rig.rounds(20);
        assertThat(rig.progress).contains("All nodes are down.");
        cluster.down.remove("b");
        cluster.second.elect(5);
        rig.rounds(1);

        rig.assertCurrent();
        assertThat(rig.archive().timelines()).hasSize(1);
    }

    @Test
    void everyReplicaIsPinnedAtWhatIsDurable() throws IOException {
        begin();
        cluster.first.write(5);
        rig.rounds(1);

        assertThat(cluster.pins).containsOnlyKeys("a", "b").allSatisfy((node, pins) -> {
            assertThat(pins.indices()).containsEntry("s-0", 26L).containsEntry("s-placement", Long.MAX_VALUE);
            assertThat(pins.restorableMillis()).isEqualTo(rig.now.toEpochMilli());
        });
    }

    @Test
    void aBaseCountsOnlyFromACheckpointThatBeganAfterIt() throws IOException {
        rig.downloadsWait = true;
        rig.rounds(1);
        cluster.first.write(15);
        rig.rounds(1);
        assertThat(rig.segments(0).get(1).parts().get(0).last().index()).isEqualTo(16);
        cluster.observer = () -> {
            Runnable download = rig.downloads.poll();
            if (download != null) {
                download.run();
            }
        };
        rig.rounds(1);
        assertThat(rig.archive().intervals()).isEmpty();
        assertThat(cluster.pins.get("a").restorableMillis()).isZero();

        rig.rounds(1);
        assertThat(rig.archive().intervals()).extracting(Interval::from).containsExactly(rig.now);
    }

    @Test
    void aBaseRepeatsOnlyTheGroupThatFailed() throws IOException {
        cluster.withoutBackups.add("s-1");
        rig.rounds(3);
        cluster.withoutBackups.clear();
        assertThat(rig.progress).contains("2 of 3 groups", "It is busy.");
        rig.rounds(4);

        rig.assertCurrent();
        assertThat(cluster.backups).containsExactly("s-0", "s-placement", "s-1");
        assertThat(rig.files(".*partial")).isEmpty();
    }

    @Test
    void anUnavailableShardStopsCheckpointsButNotTheCopying() throws IOException {
        begin();
        Instant before = rig.now;
        cluster.second.hasQuorum = false;
        cluster.first.write(30);
        rig.rounds(1);

        assertThat(rig.archiver().restorable()).isEqualTo(before);
        assertThat(rig.segments(0)).last().extracting(Segment::checkpoint).isNull();
        assertThat(cluster.pins.get("a").indices()).containsEntry("s-0", 51L);
        assertThat(rig.progress).contains("healthy replica of s-1");
        cluster.second.hasQuorum = true;
        rig.rounds(1);
        rig.assertCurrent();
    }

    @Test
    void anotherReplicaSuppliesWhatAMovedOneLacks() throws IOException {
        begin();
        cluster.first.write(15);
        cluster.first.compact(List.of("a"));
        rig.rounds(1);

        rig.assertCurrent();
        assertThat(rig.archive().timelines()).hasSize(1);
    }

    @Test
    void aGapBeginsANewTimelineAndBase() throws IOException {
        begin();
        cluster.first.write(15);
        cluster.first.compact(ScriptedCluster.NODES);

        assertNewTimeline("dropped the entries of s-0 after index 21");
    }

    @Test
    void aGapIsDoubtedForAWhileIfANodeIsDown() throws IOException {
        begin();
        cluster.first.write(15);
        cluster.first.compact(List.of("a"));
        cluster.down.add("b");
        rig.rounds(5);
        cluster.down.clear();
        rig.rounds(1);
        assertThat(rig.archive().timelines()).hasSize(1);

        cluster.first.write(15);
        cluster.first.compact(List.of("a"));
        cluster.down.add("b");
        rig.rounds(6);
        assertThat(rig.archive().timelines()).hasSize(1);
        assertNewTimeline("gap");
    }

    @Test
    void repeatedGapsDelayTheNextBase() throws IOException {
        for (int i = 0; i < 100; i++) {
            cluster.first.write(1);
            cluster.first.compact(ScriptedCluster.NODES);
            rig.rounds(1);
        }

        assertThat(rig.archive().timelines()).hasSizeBetween(4, 9);
        assertThat(rig.files("base-.*")).hasSizeLessThan(2);
    }

    @Test
    void anotherGroupIdBeginsANewTimeline() throws IOException {
        begin();
        cluster.second.id = UUID.randomUUID();

        assertNewTimeline("its id has changed");
    }

    @Test
    void aShorterLogBeginsANewTimeline() throws IOException {
        begin();
        cluster.first.rollBackTo(15);

        assertNewTimeline("its log ends at index 15");
    }

    @Test
    void aRollbackThatReusesTermAndIndexBeginsANewTimeline() throws IOException {
        begin();
        cluster.first.rollBackTo(10);
        cluster.first.elect(2);
        cluster.first.write(10);

        assertNewTimeline("entry at index 21 is not the one");
    }

    @Test
    void aRollbackWhoseLogHasGrownAgainIsNotCopied() throws IOException {
        begin();
        rig.close();
        cluster.first.rollBackTo(10);
        cluster.first.elect(2);
        cluster.first.write(30);

        assertNewTimeline("entry at index 21 is not the one");
        assertThat(rig.segments(0))
                .allSatisfy(segment ->
                        assertThat(segment.parts().get(0).last().index()).isLessThan(22));
    }

    @Test
    void otherShardsBeginANewTimeline() throws IOException {
        begin();
        cluster.layout = new Layout(2, List.of("s-0-p", "s-1-p"), "s-placement");

        assertNewTimeline("other shards");
    }

    @Test
    void aBaseOfAHistoryThatWasRolledBackUnseenIsDiscarded() throws IOException {
        rig.downloadsWait = true;
        rig.rounds(1);
        cluster.first.write(10);
        rig.downloads.remove().run();
        rig.downloadsWait = false;
        cluster.first.rollBackTo(5);
        cluster.first.elect(2);
        cluster.first.write(10);
        rig.rounds(2);

        rig.assertCurrent();
        assertThat(rig.archive().bases())
                .singleElement()
                .satisfies(base -> assertThat(base.groups().get(0).index()).isEqualTo(16));
    }

    @Test
    void aClockThatGoesBackBeginsALaterTimelineUnlessItIsBrief() throws IOException {
        begin();
        rig.now = rig.now.minus(INTERVAL).minusSeconds(2);
        rig.rounds(1);
        assertThat(rig.segments(0)).hasSize(2);
        rig.rounds(1);
        rig.assertCurrent();

        rig.now = rig.now.minusSeconds(3_600);
        assertNewTimeline("clock went back");
    }

    @Test
    void segmentsAreBoundedInSize() throws IOException {
        rig.settings = new Archiver.Settings("s", INTERVAL, Duration.ofDays(1), Duration.ofDays(7), 200);
        begin();
        cluster.first.write(500);
        cluster.second.write(500);
        rig.rounds(1);

        rig.assertCurrent();
        assertThat(rig.segments(0))
                .allSatisfy(segment -> assertThat(segment.parts().stream()
                                .flatMap(part -> part.chunks().stream())
                                .mapToInt(Segment.Chunk::bytes)
                                .sum())
                        .isLessThan(600));
    }

    @Test
    void aLogThatStrainsItsPinIsCopiedBetweenCheckpoints() throws IOException {
        begin();
        assertThat(rig.stepAfter(INTERVAL)).isEqualTo(INTERVAL);
        cluster.retainableBytes = 40;
        cluster.first.write(10);
        Duration wait = rig.stepAfter(INTERVAL);
        assertThat(wait).isLessThan(INTERVAL);
        cluster.first.write(10);
        var _ = rig.stepAfter(wait);

        assertThat(cluster.pins.get("a").indices()).containsEntry("s-0", 41L);
    }

    @Test
    void groupsThatLogNoResultsAreRefusedWithTheRemedy() throws IOException {
        cluster.second.readiness = Readiness.NO_SCHEMA;
        rig.rounds(1);
        assertThat(rig.progress).contains("has not stored the schema");
        cluster.second.readiness = Readiness.LOW_LEVEL;
        assertThatThrownBy(() -> rig.rounds(2))
                .isInstanceOf(ArchiveRefused.class)
                .hasMessageContainingAll("s-1", "has not activated the feature level");

        rig.close();
        cluster.second.readiness = Readiness.PLAIN_STATE;
        assertThatThrownBy(() -> rig.rounds(1)).hasMessageContaining("without --follow");
        assertThat(ArchivePaths.timelines(rig.out)).isEmpty();
    }

    @Test
    void waitsForARestoredServiceThatIsSlowToLogResults() throws IOException {
        rig.rounds(3);
        cluster.second.id = UUID.randomUUID();
        cluster.second.readiness = Readiness.NO_SCHEMA;
        rig.rounds(10);
        assertThat(rig.progress).contains("has not stored the schema");

        cluster.second.readiness = Readiness.READY;
        rig.rounds(3);

        assertThat(ArchivePaths.timelines(rig.out)).hasSize(2);
        rig.assertCurrent();
    }

    @Test
    void continuesAfterAKillAtAnyRequest(@TempDir Path copies) throws IOException {
        rig.settings = new Archiver.Settings("s", INTERVAL, Duration.ofSeconds(20), Duration.ofSeconds(20), 1 << 20);
        List<Path> killed = new ArrayList<>();
        cluster.observer = () -> {
            killed.add(copies.resolve("copy-" + killed.size()));
            assertDoesNotThrow(() -> rig.copyTo(killed.get(killed.size() - 1)));
        };
        for (int i = 0; i < 7; i++) {
            cluster.first.write(12);
            rig.rounds(1);
        }
        cluster.observer = () -> {};

        assertThat(killed).hasSizeGreaterThan(40);
        for (Path copy : killed) {
            try (ArchiverRig restarted = new ArchiverRig(cluster, copy)) {
                restarted.now = rig.now;
                restarted.rounds(2);
                restarted.assertCurrent();
                assertThat(restarted.archive().timelines()).hasSize(1);
                assertThat(restarted.archive().problems()).isEmpty();
                assertThat(restarted.files(".*partial")).isEmpty();
                assertThat(restarted.files("base-.*"))
                        .hasSameSizeAs(restarted.archive().bases());
            }
        }
    }
}
