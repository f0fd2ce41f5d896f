package io.murmuration.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.murmuration.persistence.DiskImage.Outage;
import io.murmuration.persistence.FaultyDisk;
import io.murmuration.persistence.FaultyDisk.Fault;
import io.murmuration.persistence.directory.Storage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A running node's journal waits for disk space, but repeats no fsync and survives no other error. */
final class SpaceRetryTest {
    private static final int SEGMENT_BYTES = 1_500;
    private static final int EVENTS = 12;
    private static final String TEXT = "x".repeat(350);

    @Test
    void resumesAfterAnyChangeHasFoundNoSpace() throws Exception {
        for (String kind : List.of("write 0", "write durable.mark", "create", "rename", "delete")) {
            for (int at : operations(kind)) {
                FaultyDisk disk = JournalScript.emptyDisk().at(at, Fault.NO_SPACE);
                try (Storage storage = open(disk)) {
                    work(storage, disk);

                    assertThat(storage.journal().wasFullWithin(Duration.ofHours(1)))
                            .isTrue();
                    assertThat(storage.journal().wasFullWithin(Duration.ZERO)).isFalse();
                }
            }
        }
    }

    @Test
    void failsPermanentlyIfAnFsyncFindsNoSpace() throws Exception {
        assertFinal("force", Fault.NO_SPACE);
    }

    @Test
    void failsPermanentlyIfAWriteFailsForAnotherReason() throws Exception {
        assertFinal("write", Fault.FAIL);
    }

    @Test
    void closingEndsTheWaitWithoutAcknowledgingOrReportingAFailedDisk() throws Exception {
        FaultyDisk disk = JournalScript.emptyDisk();
        Storage storage = open(disk);
        JournalFixture.write(storage, "a", 1, "one");
        disk.at(disk.operations().size(), Fault.FULL);
        var writing = storage.journal().append(List.of(JournalFixture.event("a", 2, TEXT.repeat(2))));
        await().atMost(Duration.ofSeconds(30)).until(() -> storage.journal().wasFullWithin(Duration.ofHours(1)));
        var queued = storage.journal().append(List.of(JournalFixture.event("a", 3, TEXT)));
        assertThat(writing).isNotDone();

        storage.close();

        assertThat(writing).isCompletedExceptionally();
        assertThat(queued).isCompletedExceptionally();
        assertThat(storage.journal().failure()).isNull();
        try (Storage next = open(disk.afterKill())) {
            assertThat(JournalFixture.events(next, "a")).containsExactly("1one");
        }
    }

    @Test
    void theMarkStaysOpenUntilItsUpdateHasStoppedWaiting() throws Exception {
        FaultyDisk disk = JournalScript.emptyDisk();
        SpaceRetry space = new SpaceRetry(disk, JournalScript.PARENT);
        space.enable();
        MarkWriter marks = new MarkWriter(
                disk, space, JournalScript.PARENT, () -> new DurableMark(UUID.randomUUID(), SegmentId.of(1, 1), 0));
        disk.at(disk.operations().size(), Fault.FULL);
        var failure = CompletableFuture.supplyAsync(() -> catchThrowable(marks::update));
        await().atMost(Duration.ofSeconds(30)).until(() -> space.hasWaitedWithin(Duration.ofHours(1)));

        space.close();
        marks.close();

        assertThat(failure.join()).isInstanceOf(SpaceRetry.Abandoned.class);
    }

    private static void assertFinal(String kind, Fault fault) throws Exception {
        for (int at : operations(kind)) {
            FaultyDisk disk = JournalScript.emptyDisk().at(at, fault);
            try (Storage storage = open(disk)) {
                assertThatThrownBy(() -> work(storage, disk)).hasMessageContaining("accepts no more");
                assertThat(storage.journal().failed()).isCompleted();
            }
        }
    }

    private static Storage open(FaultyDisk disk) {
        Storage storage = JournalFixture.open(disk, SEGMENT_BYTES);
        storage.journal().waitWhenFull();
        return storage;
    }

    /** Grows, seals, reuses and deletes segments, and requires that the events survive a power failure. */
    private static void work(Storage storage, FaultyDisk disk) throws IOException, ExecutionException {
        for (int i = 1; i <= EVENTS; i++) {
            JournalFixture.write(storage, "a", i, TEXT);
            if (i % (EVENTS / 2) == 0) {
                try (Storage next = open(disk.afterPowerFailure(Outage.DROP_UNFORCED, 0))) {
                    assertThat(JournalFixture.events(next, "a"))
                            .hasSize(EVENTS / 2)
                            .endsWith(i + TEXT);
                }
                JournalFixture.delete(storage, "a", i);
            }
        }
        JournalScript.await(storage.journal().scrub(UUID.randomUUID()));
        storage.journal().updateMark();
        assertThat(JournalFixture.highest(storage, "a")).isEqualTo(EVENTS);
    }

    /** The numbers of the operations of one kind in {@link #work}. */
    private static int[] operations(String kind) throws Exception {
        FaultyDisk disk = JournalScript.emptyDisk();
        try (Storage storage = open(disk)) {
            int first = disk.operations().size();
            work(storage, disk);
            List<String> all = disk.operations();
            int[] found = IntStream.range(first, all.size())
                    .filter(at -> all.get(at).startsWith(kind))
                    .toArray();
            assertThat(found).as(kind).isNotEmpty();
            return found;
        }
    }
}
