package io.murmuration.data.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.request.Source.Dependency;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CutTest {
    @TempDir
    Path directory;

    private WrittenTimeline log;

    @BeforeEach
    void beginWithABase() throws IOException {
        log = new WrittenTimeline(directory, 1, 3);
        log.base();
        log.checkpoint(1_000);
    }

    @Test
    void eachShardStopsBeforeItsFirstLaterEntry() throws IOException {
        log.command(0, 1_100);
        log.command(0, 1_500);
        log.command(0, 1_501);
        log.command(0, 1_400);
        log.command(1, 1_600);
        log.checkpoint(2_000);

        assertThat(cutAt(1_499)).containsExactly(1L, 0L, 0L);
        assertThat(cutAt(1_500)).containsExactly(2L, 0L, 0L);
        assertThat(cutAt(2_000)).containsExactly(4L, 1L, 0L);
    }

    @Test
    void aCreditWithAnEarlyTimestampWaitsForItsDebit() throws IOException {
        log.receive(1, 1_200, log.command(0, 1_700));
        log.command(1, 1_210);
        log.checkpoint(2_000);

        assertThat(cutAt(1_500)).containsExactly(0L, 0L, 0L);
        assertThat(cutAt(1_700)).containsExactly(1L, 2L, 0L);
    }

    @Test
    void aCompletionWithAnEarlyTimestampWaitsForItsCredit() throws IOException {
        log.complete(0, 1_120, log.receive(1, 1_700, log.command(0, 1_100)));
        log.checkpoint(2_000);

        assertThat(cutAt(1_500)).containsExactly(1L, 0L, 0L);
    }

    @Test
    void causesAreFollowedAcrossSeveralShardsInAnyOrder() throws IOException {
        log.receive(0, 1_100, log.receive(1, 1_100, log.command(2, 1_300)));
        log.checkpoint(2_000);

        assertThat(cutAt(1_200)).containsExactly(0L, 0L, 0L);
        assertThat(cutAt(1_300)).containsExactly(1L, 1L, 1L);
    }

    @Test
    void theCheckpointsBoundTheErrorOfAWrongClock() throws IOException {
        log.command(0, 9_000_000);
        log.checkpoint(2_000);
        log.checkpoint(3_000);
        log.command(1, 5);
        log.checkpoint(4_000);

        assertThat(cutAt(2_500)).containsExactly(1L, 0L, 0L);
    }

    @Test
    void theLatestCutLeavesOutWhatTheCheckpointHasWithoutItsCause() throws IOException {
        log.command(1, 1_100);
        log.receive(1, 2_005, log.command(0, 2_003));
        log.checkpoint(2_000, 0, 2, 0);

        assertThat(Cut.latest(interval()).indices()).containsExactly(0L, 1L, 0L);
    }

    @Test
    void anEarlierCheckpointWithoutItsCausesIsCompleted() throws IOException {
        log.receive(1, 2_005, log.command(0, 9_000_000));
        log.checkpoint(2_000, 0, 1, 0);
        log.withoutCheckpoint();
        log.checkpoint(3_000);
        log.checkpoint(4_000);

        assertThat(cutAt(2_500)).containsExactly(0L, 0L, 0L);
        assertThat(cutAt(3_500)).containsExactly(1L, 1L, 0L);
    }

    @Test
    void aCauseInAReplacedGroupDoesNotHoldAShardBack() throws IOException {
        log.receive(1, 1_100, new Dependency(new UUID(9, 9), 1_000));
        log.checkpoint(2_000);

        assertThat(cutAt(1_500)).containsExactly(0L, 1L, 0L);
    }

    @Test
    void theNewestBaseBeforeTheTimeIsUsed() throws IOException {
        log.command(0, 1_100);
        Path second = log.base();
        log.checkpoint(2_000);
        log.checkpoint(3_000);

        assertThat(Cut.at(interval(), Instant.ofEpochMilli(2_009)).base().directory())
                .isNotEqualTo(second);
        assertThat(Cut.at(interval(), Instant.ofEpochMilli(2_010)).base().directory())
                .isEqualTo(second);
        assertThat(cutAt(2_010)).containsExactly(1L, 0L, 0L);
    }

    @Test
    void theTimeBeforeAnEntryLeavesItOutAlthoughItsClockWasAhead() throws IOException {
        log.command(0, 1_100);
        log.command(0, 3_500);
        log.checkpoint(2_000);
        log.checkpoint(3_000);
        log.checkpoint(4_000);
        LogCursor cursor = interval().read(0, 0);
        List<Entry> entries = cursor.next();

        assertThat(cutAt(3_499)).startsWith(2L);
        assertThat(cutAt(cursor.timeBefore(entries.get(1)).toEpochMilli())).startsWith(1L);
        assertThat(cutAt(cursor.timeBefore(entries.get(0)).toEpochMilli())).startsWith(0L);
    }

    @Test
    void theTimeBeforeAnEntryAfterTheLastCheckpointIsRestorable() throws IOException {
        log.checkpoint(2_000);
        log.command(0, 2_500);
        log.withoutCheckpoint();
        LogCursor cursor = interval().read(0, 0);

        assertThat(cursor.timeBefore(cursor.next().get(0))).isEqualTo(Instant.ofEpochMilli(2_000));
    }

    @Test
    void theTimeBeforeAnEntryIsNearItAlthoughItsClockWasBehind() throws IOException {
        log.command(1, 1_100);
        log.checkpoint(2_000);
        log.command(0, 5);
        log.checkpoint(3_000);
        LogCursor cursor = interval().read(0, 0);

        assertThat(cutAt(cursor.timeBefore(cursor.next().get(0)).toEpochMilli()))
                .containsExactly(0L, 1L, 0L);
    }

    @Test
    void noTimeLeavesOutAnEntryOfTheFirstCheckpoint() throws IOException {
        WrittenTimeline later = new WrittenTimeline(directory, 2, 1);
        later.base();
        later.command(0, 5_005);
        later.checkpoint(5_000);
        later.checkpoint(6_000);
        Interval interval = Archive.read(directory, line -> {}).intervals().get(1);
        LogCursor cursor = interval.read(0, 0);

        assertThat(cursor.timeBefore(cursor.next().get(0))).isBefore(interval.earliest());
    }

    @Test
    void theEndKeepsWhatHealthyShardsDidUnlessItsCauseIsMissing() throws IOException {
        log.receive(1, 1_200, log.command(0, 1_100));
        log.receive(1, 1_300, new Dependency(log.group(2), 1));
        log.command(1, 1_400);
        // This group may have replaced the unavailable shard.
        log.receive(0, 1_500, new Dependency(new UUID(9, 9), 1));
        log.withoutCheckpoint();

        assertThat(Cut.latest(interval()).indices()).containsExactly(0L, 0L, 0L);
        assertThat(Cut.end(interval()).indices()).containsExactly(1L, 1L, 0L);
        assertThat(Tail.of(interval())).isEqualTo(new Tail(2, 3));
        assertThat(new Intervals(Archive.read(directory, line -> {}), null).tailOf(interval()))
                .contains("2 commands after", "--until end");
    }

    private Interval interval() throws IOException {
        return Archive.read(directory, line -> {}).intervals().get(0);
    }

    private List<Long> cutAt(long millis) throws IOException {
        return Cut.at(interval(), Instant.ofEpochMilli(millis)).indices();
    }
}
