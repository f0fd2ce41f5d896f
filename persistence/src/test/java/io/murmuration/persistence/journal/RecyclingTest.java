package io.murmuration.persistence.journal;

import static io.murmuration.persistence.journal.JournalFixture.delete;
import static io.murmuration.persistence.journal.JournalFixture.events;
import static io.murmuration.persistence.journal.JournalFixture.open;
import static io.murmuration.persistence.journal.JournalFixture.segment;
import static io.murmuration.persistence.journal.JournalFixture.segments;
import static io.murmuration.persistence.journal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.persistence.DamagedJournalException;
import io.murmuration.persistence.DiskImage.Outage;
import io.murmuration.persistence.FaultyDisk;
import io.murmuration.persistence.LogCapture;
import io.murmuration.persistence.directory.Storage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** The files of dead segments are reused, and their old contents are never recovered. */
final class RecyclingTest {

    private static final long SMALL = 1000;
    private final FaultyDisk disk = JournalScript.emptyDisk();

    @Test
    void writesDeadSegmentsAgainInsteadOfNewFiles() throws Exception {
        try (Storage storage = open(disk, SMALL)) {
            churn(storage, 1, 100);
            int before = disk.operations().size();
            churn(storage, 101, 200);

            List<String> later =
                    disk.operations().subList(before, disk.operations().size());
            assertThat(later).noneMatch(operation -> operation.startsWith("create"));
            assertThat(later).anyMatch(operation -> operation.matches("openForWriting .*spare"));
            assertThat(spares(disk)).isLessThanOrEqualTo(JournalWriter.SPARES_MAX);
        }
    }

    @Test
    void writesToTheEndOfAPageSoThatNoneIsReadFromTheDisk() throws Exception {
        try (Storage storage = open(disk, 20_000)) {
            churn(storage, 1, 1000);
        }
        assertThat(disk.operations()).anyMatch(operation -> operation.matches("openForWriting .*spare"));

        String last = disk.operations().stream()
                .filter(operation -> operation.startsWith("write "))
                .reduce((one, next) -> next)
                .orElseThrow();
        String[] place = last.split("[ +]", -1);
        assertThat((Long.parseLong(place[2]) + Long.parseLong(place[3])) % 4096)
                .as(last)
                .isZero();
    }

    /** Also when a write ends at a page boundary, where an old record would look like its continuation. */
    @Test
    void eachWriteAlsoOverwritesTheNextRecordHeader() throws Exception {
        long size = 20_000;
        try (Storage storage = open(disk, size)) {
            churn(storage, 1, 4000);
        }
        long[] last = {0, 0};
        int compared = 0;
        for (String operation : disk.operations()) {
            String[] place = operation.split("[ +]", -1);
            if (place[0].equals("write") && place[1].endsWith(SegmentId.SPARE_SUFFIX)) {
                long from = Long.parseLong(place[2]);
                boolean behind = last[0] >= SegmentHeader.BYTES && from > last[0] && from < last[1];
                if (behind && last[1] < size - 4096) {
                    assertThat(last[1] - from).as(operation).isGreaterThanOrEqualTo(RecordFrame.HEADER_BYTES);
                    compared++;
                }
                last = new long[] {from, from + Long.parseLong(place[3])};
            }
        }
        assertThat(compared).isGreaterThan(1000);
    }

    @Test
    void boundsTheSpareSegmentsAndOverwritesNoneAtStart() throws Exception {
        try (Storage storage = open(disk, SMALL)) {
            for (int i = 1; i <= 80; i++) {
                write(storage, "a", i, "-event");
            }
            delete(storage, "a", 80);
            JournalFixture.highest(storage, "a");
            assertThat(spares(disk)).isEqualTo(JournalWriter.SPARES_MAX);
        }

        FaultyDisk left = disk.afterPowerFailure(Outage.DROP_UNFORCED, 0);
        try (Storage storage = open(left, SMALL)) {
            assertThat(left.operations()).noneMatch(operation -> operation.matches("openForWriting .*spare"));
            assertThat(spares(left)).isEqualTo(JournalWriter.SPARES_MAX);

            churn(storage, 81, 120);

            assertThat(left.operations()).anyMatch(operation -> operation.matches("openForWriting .*spare"));
        }
    }

    @Test
    void aCleanEndInAFileThatWasUsedBeforeIsNoTornTail() throws Exception {
        recycledLastSegment();

        try (LogCapture log = new LogCapture(Recovery.class);
                Storage storage = open(disk, SMALL)) {
            assertThat(events(storage, "a")).containsExactly("101-last");
            assertThat(log.messages()).isEmpty();
        }
    }

    @Test
    void cutsATornTailInAFileThatWasUsedBefore() throws Exception {
        recycledLastSegment();
        long newest = newest();
        int[] groups = lastGroups(newest);

        disk.tamper(segment(newest), content -> {
            content[groups[1] + 20] ^= 1;
            return content;
        });
        JournalFixture.markBefore(disk, groups[1]);

        try (LogCapture log = new LogCapture(Recovery.class);
                Storage storage = open(disk, SMALL)) {
            assertThat(events(storage, "a")).isEmpty();
            assertThat(log.messages()).singleElement().asString().contains("torn tail", "offset=" + groups[1]);
        }
    }

    @Test
    void refusesCorruptionBeforeALaterWriteInARecycledSegment() throws Exception {
        recycledLastSegment();
        long newest = newest();
        int[] groups = lastGroups(newest);

        disk.tamper(segment(newest), content -> {
            content[groups[0] + 20] ^= 1;
            return content;
        });

        assertThatThrownBy(() -> open(disk, SMALL))
                .isInstanceOf(DamagedJournalException.class)
                .hasMessageContaining("offset " + groups[0])
                .hasMessageContaining("a record of a later write is at offset " + groups[1]);
    }

    @Test
    void recordChecksumIsInvalidInAnyOtherSegment() {
        long seed = Long.getLong("murmuration.seed", System.nanoTime());
        System.out.println("[recycling] seed=" + seed);
        Random random = new Random(seed);
        RecordFrame frame = new RecordFrame(CRC32C::new);
        ByteBuffer record = ByteBuffer.allocate(64);
        for (int i = 0; i < 20_000; i++) {
            SegmentId id = SegmentId.of(1 + (random.nextLong() >>> 1 >>> random.nextInt(60)), random.nextLong());
            SegmentId next = SegmentId.of(id.number() + 1 + random.nextInt(1000), random.nextLong());
            CRC32C checksum = new CRC32C();
            checksum.update(ByteBuffer.allocate(16)
                    .putLong(id.number())
                    .putLong(id.salt())
                    .flip());
            assertThat((int) checksum.getValue()).isEqualTo((int) id.number());

            record.clear().position(RecordFrame.HEADER_BYTES).putLong(random.nextLong());
            frame.seal(record, 0, RecordKind.EVENTS, id, 4096, 4096);
            int end = record.position();

            assertThat(frame.isIntact(record, 0, end, id, 4096)).isTrue();
            assertThat(frame.isIntact(record, 0, end, next, 4096)).isFalse();
        }
    }

    @Test
    void segmentsOfTheSameNumberDifferByTheirSalt() {
        assertThat(SegmentId.of(7, 1L << 40)).isNotEqualTo(SegmentId.of(7, 2L << 40));
    }

    @Test
    void aDeadSegmentWaitsOnlyForReplaysThatBeganBeforeItDied() throws Exception {
        try (Storage storage = open(disk, SMALL)) {
            write(storage, "a", 1, "-event");
            AutoCloseable earlier = pausedReplay(storage);
            churn(storage, 2, 100);
            AutoCloseable later = pausedReplay(storage);
            try (later) {
                try (earlier) {
                    assertThat(segments(disk)).contains(1L);
                }
                churn(storage, 101, 102);
                assertThat(segments(disk)).doesNotContain(1L);
            }
        }
    }

    /** Starts a replay that stays at its first event until it is closed. */
    private static AutoCloseable pausedReplay(Storage storage) throws ExecutionException {
        CompletableFuture<Void> reading = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        Journal.EventSink sink = (sequenceNr, event) -> {
            reading.complete(null);
            resumed.join();
        };
        Thread thread = new Thread(() -> storage.journal().replay("a", 1, Long.MAX_VALUE, 1, sink, Runnable::run));
        thread.start();
        JournalScript.await(reading);
        return () -> {
            resumed.complete(null);
            thread.join();
        };
    }

    private void recycledLastSegment() throws Exception {
        try (Storage storage = open(disk, SMALL)) {
            churn(storage, 1, 100);
            delete(storage, "a", 100);
            write(storage, "a", 101, "-last");
        }
        byte[] content = disk.content(segment(newest()));
        assertThat(SegmentHeader.decode(ByteBuffer.wrap(content), new CRC32C()).header())
                .isNotNull()
                .extracting(SegmentHeader::recycled)
                .isEqualTo(true);
    }

    private long newest() {
        List<Long> numbers = segments(disk);
        return numbers.get(numbers.size() - 1);
    }

    /** Where the last two groups begin; each is one record here. */
    private int[] lastGroups(long number) {
        ByteBuffer content = ByteBuffer.wrap(disk.content(segment(number)));
        int[] last = {0, 0};
        int at = SegmentHeader.BYTES;
        while (RecordFrame.claimedBytes(content, at) > 0) {
            last = new int[] {last[1], at};
            at += (int) RecordFrame.claimedBytes(content, at);
        }
        return last;
    }

    private static int spares(FaultyDisk disk) {
        return (int) disk.files().stream()
                .filter(file -> file.toString().endsWith(SegmentId.SPARE_SUFFIX))
                .count();
    }

    /** Writes many events, one at a time, and keeps the last one only. */
    private static void churn(Storage storage, long from, long to) throws ExecutionException {
        for (long i = from; i <= to; i++) {
            write(storage, "a", i, "-event");
            delete(storage, "a", i - 1);
        }
    }
}
