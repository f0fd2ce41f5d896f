package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.StoreRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a log keeps for an archiver, and how it serves that. */
class LogArchiveTest {
    private static final long HEAP = JournaledLog.HEAP_BYTES;
    private static final int BYTES = 1_000;
    private static final long INTERVAL = 1_000_000_000;
    private static final long GRACE = ArchivePins.GRACE_NANOS + 2 * INTERVAL;

    private final JournaledLog rig;
    private final long start;

    LogArchiveTest() {
        rig = new JournaledLog();
        rig.write(1, BYTES);
        rig.log.holdEntities(false);
        start = rig.log.commit();
    }

    private void pin(long index) {
        rig.perform(rig.log.pinForArchive("t", index, INTERVAL, rig.now));
    }

    private void pass(long nanos) {
        rig.now += nanos;
        rig.perform(rig.log.wake(rig.now));
    }

    private long base() {
        return rig.log.base().index();
    }

    private static ArchiveReads.Request request(long after, int bytesMax, boolean large) {
        return new ArchiveReads.Request(after, bytesMax, large, slice -> {});
    }

    private ArchiveReads.Slice read(long after, int bytesMax, boolean large) {
        rig.effects.clear();
        rig.perform(rig.log.readForArchive(request(after, bytesMax, large)));
        if (!rig.reads.isEmpty()) {
            rig.read();
        }
        return Logs.one(rig.effects, Effect.Archive.class).slice();
    }

    @Test
    void pinnedEntriesOutlastSnapshotsOnDiskAndAreReadBack() {
        pin(start);
        for (int i = 0; i < 6; i++) {
            rig.write(50, BYTES);
            assertThat(rig.snapshot(1)).isEqualTo(rig.log.evictedTo());
        }
        List<Entry> copied = new ArrayList<>();
        for (int i = 0; i < 300 && copied.size() < 300; i++) {
            copied.addAll(read(start + copied.size(), 8 * BYTES, false).entries());
            assertThat(rig.log.bytes()).isLessThan(HEAP / 2);
        }

        assertThat(copied).isEqualTo(rig.written.subList((int) start, rig.written.size()));
        pin(Long.MAX_VALUE);
        assertThat(base()).isEqualTo(rig.log.commit());
    }

    @Test
    void aReplicaThatDoesNotLeadKeepsItsPinToo() {
        rig.write(10, BYTES);
        rig.perform(rig.log.fence(2, 2, rig.now));
        pin(start);
        rig.snapshot(1);

        assertThat(base()).isEqualTo(start);
        assertThat(read(start, 100 * BYTES, false).entries()).startsWith(rig.written.get((int) start));
    }

    @Test
    void anArchiverThatIsHeardBorrowsTheDiskUntilOtherLogsNeedIt() {
        rig.log.limitArchivePins(HEAP / 2);
        rig.perform(rig.log.shareDisk(4 * HEAP, 4 * HEAP, rig.now));
        pin(start);
        rig.write(100, BYTES);
        rig.snapshot(1);
        assertThat(base()).isEqualTo(start);

        rig.perform(rig.log.shareDisk(2 * HEAP, 2 * HEAP, rig.now));
        assertThat(rig.log.retainedBytes()).isZero();
    }

    @Test
    void aSilentArchiversPinGivesWayAtTheEqualShareOfTheDisk() {
        rig.log.limitArchivePins(2 * HEAP);
        pin(start);
        rig.now += GRACE;
        for (int i = 0; i < 10; i++) {
            rig.write(50, BYTES);
            rig.snapshot(1);
            assertThat(rig.log.retainedBytes()).isLessThanOrEqualTo(2 * HEAP);
        }

        assertThat(Logs.answers(rig.effects)).isEmpty();
        assertThat(read(start, BYTES, false).previous()).isNull();
    }

    @Test
    void aPinGivesWayBeforeItsIndexFillsTheHeap() {
        pin(start);
        for (int i = 0; i < 30; i++) {
            rig.write(100, 1);
            rig.snapshot(1);
            assertThat(rig.log.bytes()).isLessThan(HEAP / 2);
        }

        assertThat(Logs.answers(rig.effects)).isEmpty();
        assertThat(base()).isEqualTo(rig.log.commit());
    }

    @Test
    void aPinExpiresUnlessItIsRenewed() {
        pin(start);
        rig.write(10, BYTES);
        long snapshot = rig.snapshot(1);
        rig.perform(rig.log.fence(2, 2, rig.now));
        pass(ArchivePins.LEASE_NANOS - 1);
        pin(start);
        pass(ArchivePins.LEASE_NANOS - 1);
        assertThat(base()).isEqualTo(start);
        assertThat(rig.log.wakeAt()).isEqualTo(rig.now + 1);

        pass(1);
        assertThat(base()).isEqualTo(snapshot);
    }

    @Test
    void aPurgeWaitsBrieflyForAnArchiverAndThenOverridesItsPin() {
        pin(start);
        rig.write(10, BYTES);
        long snapshot = rig.snapshot(1);
        for (int i = 0; i < 4; i++) {
            pin(start);
            rig.perform(rig.log.dropTo(snapshot, rig.now));
            assertThat(base()).isEqualTo(start);
            rig.now += GRACE / 4;
        }

        pin(start);
        rig.perform(rig.log.dropTo(snapshot, rig.now));
        assertThat(base()).isEqualTo(snapshot);
    }

    @Test
    void aPurgeDoesNotWaitForASilentArchiver() {
        pin(start);
        rig.write(10, BYTES);
        long snapshot = rig.snapshot(1);
        rig.perform(rig.log.dropTo(snapshot, rig.now + GRACE));

        assertThat(base()).isEqualTo(snapshot);
    }

    @Test
    void obsoleteEntriesGoAsSoonAsTheArchiverHasThem() {
        pin(start);
        rig.write(10, BYTES);
        long snapshot = rig.snapshot(1);
        rig.perform(rig.log.obsolete(snapshot, rig.now));
        assertThat(base()).isEqualTo(start);

        pin(snapshot);
        assertThat(base()).isEqualTo(snapshot);
    }

    @Test
    void aPinOutlastsARestartUntilTheArchiverRenewsIt() {
        pin(start);
        rig.write(10, BYTES);
        restart();
        long snapshot = rig.snapshot(1);
        rig.perform(rig.log.obsolete(snapshot, rig.now));
        assertThat(base()).isEqualTo(start);

        pin(snapshot);
        assertThat(base()).isEqualTo(snapshot);
    }

    @ParameterizedTest(name = "released: {0}")
    @ValueSource(booleans = {true, false})
    void anArchiverMovesOnlyItsOwnPinAfterARestart(boolean released) {
        long snapshot = restartWithTwoArchivers();
        rig.perform(rig.log.pinForArchive("slow", start + 2, INTERVAL, rig.now));
        pin(released ? Long.MAX_VALUE : snapshot);
        rig.snapshot(1);
        assertThat(base()).isEqualTo(start + 2);

        rig.perform(rig.log.pinForArchive("slow", Long.MAX_VALUE, INTERVAL, rig.now));
        assertThat(base()).isEqualTo(snapshot);
    }

    @Test
    void aStoredPinThatNamesNoArchiverLastsForItsLease() {
        pin(start);
        rig.write(10, BYTES);
        rig.rewrite(record -> record instanceof StoreRecord.PinNoted ? new StoreRecord.PinNoted(start, GRACE) : record);
        restart();
        long snapshot = rig.snapshot(1);
        rig.log.holdEntities(false);
        pin(Long.MAX_VALUE);
        assertThat(base()).isEqualTo(start);

        pass(ArchivePins.LEASE_NANOS);
        assertThat(base()).isEqualTo(snapshot);
    }

    private long restartWithTwoArchivers() {
        pin(start);
        rig.write(10, BYTES);
        rig.perform(rig.log.pinForArchive("slow", start + 2, INTERVAL, rig.now));
        restart();
        return rig.snapshot(1);
    }

    @Test
    void aPinOutlastsTheDeletionOfItsFirstRecord() {
        pin(start);
        rig.write(10, BYTES);
        pin(start + 5);
        rig.snapshot(1);

        restart();
        rig.snapshot(1);

        assertThat(base()).isEqualTo(start + 5);
    }

    @ParameterizedTest(name = "released: {0}")
    @ValueSource(booleans = {true, false})
    void aPinThatHasEndedDoesNotReturnAtARestart(boolean released) {
        pin(start);
        rig.write(10, BYTES);
        if (released) {
            pin(Long.MAX_VALUE);
        } else {
            pass(ArchivePins.LEASE_NANOS);
        }

        restart();

        assertThat(rig.snapshot(1)).isEqualTo(base());
    }

    @Test
    void aPurgeDoesNotWaitForAnArchiverThatHasBeenSilentSinceARestart() {
        pin(start);
        rig.write(10, BYTES);
        restart();
        rig.now += GRACE;
        long snapshot = rig.snapshot(1);

        rig.perform(rig.log.dropTo(snapshot, rig.now));

        assertThat(base()).isEqualTo(snapshot);
    }

    @Test
    void renewingAPinWritesNothing() {
        pin(start);
        rig.write(10, BYTES);

        assertThat(rig.log.pinForArchive("t", start + 10, INTERVAL, rig.now)).isEmpty();
    }

    private void restart() {
        rig.restart();
        while (!rig.reads.isEmpty()) {
            rig.read();
        }
    }

    @Test
    void theSlowestOfSeveralArchiversDecides() {
        rig.write(10, BYTES);
        pin(start + 2);
        rig.perform(rig.log.pinForArchive("other", start + 5, INTERVAL, rig.now));
        rig.snapshot(1);
        assertThat(base()).isEqualTo(start + 2);

        pin(Long.MAX_VALUE);
        assertThat(base()).isEqualTo(start + 5);
    }

    @Test
    void onlyCommittedEntriesOfOneTermAreServed() {
        ReplicatedLog log = Logs.committed(Logs.entries(1, 1, 1, 1, 1), 3, 0);
        assertThat(slice(log, 1).entries()).extracting(Entry::index).containsExactly(2L, 3L);
        assertThat(slice(log, 3).entries()).isEmpty();
        assertThat(slice(log, 3).previous()).isEqualTo(Logs.id(3, 1));
        assertThat(slice(log, 4).previous()).isNull();

        ReplicatedLog twoTerms = Logs.follower(2, Logs.entries(1, 1, 1, 2, 2));
        twoTerms.receive(Logs.peer("l"), Logs.append(2, 1, Logs.id(4, 2), List.of(), 4), 0);
        assertThat(slice(twoTerms, 0).entries()).extracting(Entry::index).containsExactly(1L, 2L);
    }

    private static ArchiveReads.Slice slice(ReplicatedLog log, long after) {
        return Logs.one(log.readForArchive(request(after, 100 * BYTES, false)), Effect.Archive.class)
                .slice();
    }

    @Test
    void aLargeEntryIsServedOnlyOnRequest() {
        rig.write(2, 10 * BYTES);

        assertThat(read(start, BYTES, false).oversized()).isTrue();
        assertThat(read(start, BYTES, false).entries()).isEmpty();
        assertThat(read(start, BYTES, true).entries()).hasSize(1);
    }

    @Test
    void failedReadsOfAnArchiverNeverRestartTheReplica() {
        rig.write(100, BYTES);
        for (int i = 0; i < 2 * JournalReads.FAILURES_MAX; i++) {
            rig.effects.clear();
            rig.perform(rig.log.readForArchive(request(start, 8 * BYTES, false)));
            rig.read(List.of());
            assertThat(Logs.one(rig.effects, Effect.Archive.class).slice().failure())
                    .isNotNull();
        }

        assertThat(read(start, 8 * BYTES, false).entries()).isNotEmpty();
    }
}
