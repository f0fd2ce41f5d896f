package io.murmuration.data.archive;

import static io.murmuration.data.archive.Discarded.Fate.DISCARDED;
import static io.murmuration.data.archive.Discarded.Fate.KEPT;
import static io.murmuration.data.archive.Discarded.Fate.POSSIBLY_DISCARDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.Fork;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.request.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiscardedTest {
    @TempDir
    Path directory;

    private WrittenTimeline first;

    /** Three commands, at 1.5, 2.5 and 3.5 s. */
    @BeforeEach
    void write() throws IOException {
        first = new WrittenTimeline(directory, 1, 1);
        first.predecessors = Predecessors.NONE;
        first.base();
        first.checkpoint(1_000);
        for (int second = 2; second <= 4; second++) {
            first.command(0, second * 1_000L - 500);
            first.checkpoint(second * 1_000L);
        }
    }

    @Test
    void anErrorSaysThatATimeBringsBackWhatARestoreHasDiscarded() throws IOException {
        restored(2, forkOf(first, 2));

        assertThat(fates()).containsExactly(KEPT, KEPT, DISCARDED);
        assertThatThrownBy(() -> new Intervals(read(), null).covering(Instant.ofEpochMilli(5_000)))
                .hasMessageContainingAll(
                        "--until 1970-01-01T00:00:04Z (which brings back",
                        "without them is --until 1970-01-01T00:00:03.499Z");
    }

    @Test
    void entriesThatAreNoCommandsAreNoLoss() throws IOException {
        first.complete(0, 4_500, new Source.Dependency(first.group(0), 1));
        first.checkpoint(5_000);
        restored(2, forkOf(first, 3));

        assertThat(read().discardedOf(read().intervals().get(0)).isNothing()).isTrue();
    }

    @Test
    void aForkIsKnownAcrossGroupsThatWereNeverArchived() throws IOException {
        restored(2, forkOf(first, 1), new Fork(new UUID(1, 1), new EntryId(2_000, 2)));

        assertThat(fates()).containsExactly(KEPT, DISCARDED, DISCARDED);
    }

    @Test
    void aSecondRestoreCanReviveCommandsAndDiscardTheFirst() throws IOException {
        WrittenTimeline second = restored(2, forkOf(first, 1));
        second.command(0, 20_500);
        second.checkpoint(21_000);
        restored(3, forkOf(first, 3));

        assertThat(fates()).containsOnly(KEPT);
        assertThat(read().discardedOf(read().intervals().get(1)).of(0, 2_001)).isEqualTo(DISCARDED);
    }

    @Test
    void aRecoveryDiscardsTheEntriesOfTermsThatItsSurvivorHasMissed() throws IOException {
        first.term = 2;
        first.command(0, 4_500);
        first.checkpoint(5_000);
        restored(2, forkOf(first, 9));
        Discarded discarded = read().discardedOf(read().intervals().get(0));

        assertThat(List.of(discarded.of(0, 3), discarded.of(0, 4))).containsExactly(KEPT, DISCARDED);
    }

    @Test
    void withoutARecordedForkAnyCommandMayBeDiscarded() throws IOException {
        restored(2);

        assertThat(fates()).containsOnly(POSSIBLY_DISCARDED);
        assertThatThrownBy(() -> new Intervals(read(), null).covering(Instant.ofEpochMilli(5_000)))
                .hasMessageContaining("--until 1970-01-01T00:00:04Z (which may bring back");
    }

    @Test
    void aClusterThatHasStartedEmptyChangesNothing() throws IOException {
        restored(2, forkOf(first, 2));
        WrittenTimeline empty = new WrittenTimeline(directory, 3, 1, 3);
        empty.predecessors = Predecessors.NONE;
        empty.base();
        empty.checkpoint(30_000);

        assertThat(fates()).containsExactly(KEPT, KEPT, DISCARDED);
    }

    @Test
    void theEpochsTellARollbackFromAGap() throws IOException {
        Path later = sameGroup(100);
        Epoch shared = new Epoch(1, 5, EntryId.NONE);

        EpochFile.write(later, List.of(List.of(new Epoch(2, 6, new EntryId(50, 1)), shared)));
        assertThat(fates()).containsOnly(KEPT);

        EpochFile.write(later, List.of(List.of(new Epoch(2, 6, new EntryId(1, 1)), shared)));
        assertThat(fates()).containsExactly(KEPT, DISCARDED, DISCARDED);
    }

    @Test
    void anUndoneRollbackDiscardsNothing() throws IOException {
        Epoch shared = new Epoch(1, 5, EntryId.NONE);
        EpochFile.write(sameGroup(2), List.of(List.of(new Epoch(2, 6, new EntryId(1, 1)), shared)));
        WrittenTimeline kept = new WrittenTimeline(directory, 3, 1).startAt(100);
        kept.term = 3;
        kept.nonce = 7;
        EpochFile.write(
                kept.checkpoint(30_000).timeline(), List.of(List.of(new Epoch(3, 7, new EntryId(50, 1)), shared)));

        assertThat(fates()).containsOnly(KEPT);
    }

    @Test
    void withoutEpochsAGapWithAnElectionMayHideARollback() throws IOException {
        sameGroup(100);

        assertThat(fates()).containsOnly(POSSIBLY_DISCARDED);
    }

    @Test
    void aLaterTimelineWithoutEpochsMayHaveUndoneARollback() throws IOException {
        sameGroup(2);
        WrittenTimeline unknown = new WrittenTimeline(directory, 3, 1).startAt(100);
        unknown.term = 3;
        unknown.nonce = 7;
        unknown.checkpoint(30_000);

        assertThat(fates()).containsOnly(POSSIBLY_DISCARDED);
    }

    @Test
    void withoutIntactEpochsARollbackIsBoundedByTheNextTimelinesStart() throws IOException {
        Path later = sameGroup(2);
        Files.write(later.resolve(EpochFile.NAME), new byte[] {1, 1, 0, 0, 0, 0});

        assertThat(fates()).containsExactly(POSSIBLY_DISCARDED, POSSIBLY_DISCARDED, DISCARDED);
    }

    private Path sameGroup(long start) throws IOException {
        WrittenTimeline later = new WrittenTimeline(directory, 2, 1).startAt(start);
        later.term = 2;
        later.nonce = 6;
        return later.checkpoint(20_000).timeline();
    }

    private static Fork forkOf(WrittenTimeline left, long index) {
        return new Fork(left.group(0), new EntryId(index, 1));
    }

    private WrittenTimeline restored(int number, Fork... forks) throws IOException {
        WrittenTimeline next = new WrittenTimeline(directory, number, 1, number).startAt(number * 1_000L);
        UUID predecessor = forks.length == 0 ? first.group(0) : forks[forks.length - 1].group();
        next.predecessors = Predecessors.restoredFrom(predecessor).withForks(List.of(forks));
        next.base();
        next.checkpoint(number * 10_000L);
        return next;
    }

    private List<Discarded.Fate> fates() throws IOException {
        Discarded discarded = read().discardedOf(read().intervals().get(0));
        return LongStream.rangeClosed(1, 3)
                .mapToObj(index -> discarded.of(0, index))
                .toList();
    }

    private Archive read() throws IOException {
        return Archive.read(directory, line -> {});
    }
}
