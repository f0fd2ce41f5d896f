package io.murmuration.data.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IntervalsTest {
    @TempDir
    Path directory;

    private WrittenTimeline log;
    private Path firstBase;
    private Path secondBase;

    /** Checkpoints each second from 1 to 6 s, of which the first and the fourth name a base. */
    @BeforeEach
    void write() throws IOException {
        log = new WrittenTimeline(directory, 1, 2);
        for (int second = 1; second <= 6; second++) {
            firstBase = second == 1 ? log.base() : firstBase;
            secondBase = second == 4 ? log.base() : secondBase;
            log.command(second % 2, second * 1_000L - 500);
            log.checkpoint(second * 1_000L);
        }
    }

    @Test
    void anIntactArchiveRestoresFromItsFirstBaseToItsLastCheckpoint() throws IOException {
        log.command(0, 6_500);
        log.withoutCheckpoint();

        assertThat(spans(read())).containsExactly("1010..6000");
        assertThat(read().problems()).isEmpty();
        assertRefused(999, "before the oldest restorable time, 1970-01-01T00:00:01.010Z");
        assertRefused(6_001, "after the newest restorable time, 1970-01-01T00:00:06Z");
    }

    /** The name is a hash of all bytes of this segment and the earlier ones. A change needs a new version. */
    @Test
    void theStoredFormatStaysTheSame() {
        assertThat(log.files.get(5).path()).hasFileName("0000000006-1699eb0333b87eb1.segment");
    }

    @Test
    void aMissingSegmentEndsAnIntervalUntilTheNextBase() throws IOException {
        Path third = log.files.get(2).path();
        Files.delete(third);

        assertThat(spans(read())).containsExactly("1010..2000", "4010..6000");
        assertRefused(3_500, "is in a gap", third + " is missing");
    }

    @Test
    void aBaseIsUnusableWithoutTheSegmentsThatWereWrittenDuringIt() throws IOException {
        WrittenTimeline later = new WrittenTimeline(directory, 2, 2);
        later.base();
        later.command(0, 7_000);
        Files.delete(later.withoutCheckpoint().path());
        later.checkpoint(8_000);
        later.checkpoint(9_000);

        assertThat(spans(read())).containsExactly("1010..6000");
        assertThat(read().problems()).singleElement().asString().contains("is missing");
    }

    @Test
    void everyTruncationAndEveryChangedByteOfASegmentIsNoticed() throws IOException {
        SegmentFile third = log.files.get(2);
        byte[] intact = Files.readAllBytes(third.path());
        for (int at = 0; at < intact.length; at++) {
            byte[] changed = intact.clone();
            changed[at] ^= 0x40;
            for (byte[] damaged : List.of(changed, Arrays.copyOf(intact, at))) {
                Files.write(third.path(), damaged);

                assertThatThrownBy(() -> third.entries(
                                third.describe().parts().get(1).chunks().get(0)))
                        .isInstanceOf(DamagedFile.class);
            }
        }
    }

    @Test
    void corruptEntriesAreExcludedOnceTheyAreRead() throws IOException {
        Path third = log.files.get(2).path();
        byte[] bytes = Files.readAllBytes(third);
        bytes[3] ^= 1;
        Files.write(third, bytes);
        Archive archive = read();

        DamagedFile damaged = catchThrowableOfType(
                DamagedFile.class, () -> Cut.at(archive.intervals().get(0), Instant.ofEpochMilli(2_700)));

        assertThat(archive.exclude(damaged)).isTrue();
        assertThat(spans(archive)).containsExactly("1010..2000", "4010..6000");
        assertThat(archive.problems()).singleElement().asString().startsWith(third + " is corrupt");
    }

    @Test
    void anIncompleteBaseIsReplacedByAnEarlierOne() throws IOException {
        Files.write(ArchivePaths.backup(secondBase, "bank-1-of-2"), new byte[3]);

        assertThat(Cut.latest(new Intervals(read(), null).latest()).base().directory())
                .isEqualTo(firstBase);
        assertThat(read().problems()).singleElement().asString().endsWith("bank-1-of-2.backup is incomplete.");
    }

    @Test
    void aPrunedBeginningIsNoProblem() throws IOException {
        for (SegmentFile file : log.files.subList(0, 3)) {
            Files.delete(file.path());
        }

        assertThat(spans(read())).containsExactly("4010..6000");
        assertThat(read().problems()).isEmpty();
    }

    @Test
    void aTimeBetweenTwoTimelinesIsRefusedWithTheCauseOfTheSecond() throws IOException {
        WrittenTimeline later = new WrittenTimeline(directory, 2, 2);
        later.base();
        later.checkpoint(9_000);
        later.checkpoint(10_000);

        assertRefused(7_000, "is in a gap", "Cause 2.");
        assertThat(new Intervals(read(), null).latest().timeline()).isEqualTo(later.timeline);
    }

    @Test
    void theLatestTimeIsRefusedIfDamageHidesLaterCommands() throws IOException {
        assertThat(new Intervals(read(), null).latestWithoutLoss().until()).isEqualTo(Instant.ofEpochMilli(6_000));
        Files.delete(log.files.get(4).path());

        assertThatThrownBy(() -> new Intervals(read(), null).latestWithoutLoss())
                .hasMessageContainingAll("--until 1970-01-01T00:00:04Z", "is missing");
        assertThat(Cut.at(
                                new Intervals(read(), null).covering(Instant.ofEpochMilli(4_000)),
                                Instant.ofEpochMilli(4_000))
                        .indices())
                .containsExactly(2L, 2L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void theLatestTimeIsRefusedIfAnotherClusterHasStartedBelowTheOldIndices(int entries) throws IOException {
        WrittenTimeline other = new WrittenTimeline(directory, 2, 1);
        for (int count = 0; count < entries; count++) {
            other.command(0, 7_000);
        }
        other.base();
        other.checkpoint(9_000);

        if (entries == 1) {
            assertThatThrownBy(() -> new Intervals(read(), null).latestWithoutLoss())
                    .hasMessageContainingAll("started empty", log.timeline.id(), "--timeline");
        } else {
            assertThat(new Intervals(read(), null).latestWithoutLoss().timeline())
                    .isEqualTo(other.timeline);
        }
        assertThat(new Intervals(read(), log.timeline.id()).latestWithoutLoss().timeline())
                .isEqualTo(log.timeline);
    }

    @Test
    void overlappingTimelinesNeedAChoice() throws IOException {
        WrittenTimeline clone = new WrittenTimeline(directory, 2, 2);
        clone.base();
        clone.checkpoint(5_000);
        clone.checkpoint(7_000);

        assertRefused(5_500, "is ambiguous", log.timeline.id(), clone.timeline.id(), "--timeline");
        assertThatThrownBy(() -> new Intervals(read(), null).latest()).hasMessageContaining("is ambiguous");
        assertThat(new Intervals(read(), log.timeline.id())
                        .covering(Instant.ofEpochMilli(5_500))
                        .timeline())
                .isEqualTo(log.timeline);
        assertThatThrownBy(() -> new Intervals(read(), "other")).hasMessageContaining(clone.timeline.id());
    }

    @Test
    void branchesOfOneTimelineNeedAChoiceOnlyAfterTheirFork() throws IOException {
        WrittenTimeline branch = log.fork(directory, 1);
        log.checkpoint(7_000);
        branch.command(0, 6_400);
        branch.checkpoint(7_001);

        assertThat(Cut.at(
                                new Intervals(read(), null).covering(Instant.ofEpochMilli(5_700)),
                                Instant.ofEpochMilli(5_700))
                        .indices())
                .containsExactly(3L, 3L);
        assertRefused(6_500, "is ambiguous");
        for (Interval each : read().intervals()) {
            Interval chosen = new Intervals(read(), each.name()).covering(Instant.ofEpochMilli(6_500));

            assertThat(chosen.until()).isEqualTo(each.until());
        }
    }

    @Test
    void theHighestIndexIncludesLaterTimelinesAndOtherShardCounts() throws IOException {
        WrittenTimeline resharded = new WrittenTimeline(directory, 2, 1);
        for (int count = 0; count < 20; count++) {
            resharded.command(0, 7_000);
        }
        resharded.withoutCheckpoint();

        assertThat(read().highestIndex(log.timeline, 1)).isEqualTo(20);
    }

    @Test
    void theFirstTimeStaysRestorableAsTheIntervalGrows() throws IOException {
        WrittenTimeline later = new WrittenTimeline(directory, 2, 2);
        later.base();
        later.checkpoint(9_000);
        Instant printed = read().intervals().get(1).from();
        later.checkpoint(10_000);

        assertThat(new Intervals(read(), null).covering(printed).timeline()).isEqualTo(later.timeline);
    }

    @Test
    void theLatestTimeIsTheLastWrittenAlthoughTheArchiversClockWentBack() throws IOException {
        WrittenTimeline later = new WrittenTimeline(directory, 2, 2).startAt(4);
        later.base();
        later.checkpoint(100);
        later.checkpoint(200);

        assertThat(new Intervals(read(), null).latestWithoutLoss().timeline()).isEqualTo(later.timeline);
    }

    @Test
    void anErrorNamesTheTimelineOfAnAmbiguousTime() throws IOException {
        WrittenTimeline later = new WrittenTimeline(directory, 2, 2).startAt(4);
        later.base();
        later.checkpoint(500);
        later.checkpoint(5_000);

        assertRefused(7_000, "--until 1970-01-01T00:00:05Z --timeline " + later.timeline.id());
    }

    private Archive read() throws IOException {
        return Archive.read(directory, line -> {});
    }

    private static List<String> spans(Archive archive) {
        return archive.intervals().stream()
                .map(each -> each.from().toEpochMilli() + ".." + each.until().toEpochMilli())
                .toList();
    }

    private void assertRefused(long millis, String... parts) {
        assertThatThrownBy(() -> new Intervals(read(), null).covering(Instant.ofEpochMilli(millis)))
                .isInstanceOf(NotRestorable.class)
                .hasMessageContainingAll(parts);
    }
}
