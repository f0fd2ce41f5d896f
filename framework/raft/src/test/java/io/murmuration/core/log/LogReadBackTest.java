package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.LogRpc;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests a log that is much larger than its heap limit. */
class LogReadBackTest {
    private static final long T = JournaledLog.T;
    private static final long HEAP = JournaledLog.HEAP_BYTES;
    private static final int BYTES = 1_000;
    private static final long LARGE = 1L << 30;

    private final JournaledLog rig = new JournaledLog();

    /** Follower a begins to pull a snapshot, whose index this returns. */
    private long pull() {
        rig.write(10, BYTES);
        long index = rig.snapshot(LARGE);
        rig.effects.clear();
        rig.now += T;
        rig.perform(rig.log.wake(rig.now));
        rig.from("a", new LogRpc.Mismatched(1, Logs.sentAppend(rig.effects, "a").sequence(), EntryId.NONE));
        rig.perform(rig.log.pulled(Logs.peer("a"), index, 0, rig.now));
        rig.effects.clear();
        return index;
    }

    /** Follower a installs a snapshot, and the entries after it are being read. */
    private long awaitRead() {
        long index = pull();
        rig.write(200, BYTES);
        acknowledge(index);
        assertThat(rig.reads).hasSize(1);
        return index;
    }

    private void acknowledge(long index) {
        rig.from("a", new LogRpc.Matched(1, Long.MAX_VALUE, index));
    }

    private List<Entry> sent() {
        return Logs.sent(rig.effects, "a", LogRpc.AppendEntries.class).stream()
                .flatMap(append -> append.entries().stream())
                .toList();
    }

    private List<String> warnings() {
        return Logs.all(rig.effects, Effect.Warn.class).stream()
                .map(Effect.Warn::what)
                .toList();
    }

    @Test
    void aTransferThatOutlastsManySnapshotsStopsNoWriteAndIsFollowedByTheLog() {
        long index = pull();
        for (int i = 0; i < 10; i++) {
            rig.write(50, BYTES);
            rig.snapshot(LARGE);
        }
        for (int i = 0; i < 500 && sent().size() < 500; i++) {
            acknowledge(index + sent().size());
            if (!rig.reads.isEmpty()) {
                rig.read();
            }
        }

        assertThat(Logs.answers(rig.effects)).isEmpty();
        assertThat(sent()).hasSize(500).isEqualTo(rig.written.subList((int) index, rig.written.size()));
        assertThat(rig.heapPeak).isLessThan(HEAP);
    }

    @Test
    void aFollowerThatLagsAloneReadsWithTheSharesOfOthers() {
        awaitRead();

        assertThat(rig.reads).extracting(Effect.Read::bytesMax).containsExactly(HEAP / 8);
    }

    @Test
    void entriesAreRetainedUntilTheFollowerHasCaughtUpWithTheLoad() {
        awaitRead();
        for (int written : List.of(100, 150, 20)) {
            long target = endRound(written, LARGE);
            assertThat(rig.log.base().index()).isEqualTo(target);
        }
        acknowledge(rig.log.last().index());
        rig.write(5, BYTES);

        assertThat(rig.snapshot(LARGE)).isEqualTo(rig.log.base().index());
    }

    @Test
    void aFollowerThatLosesGroundGetsASnapshotIfThatIsSmaller() {
        awaitRead();

        assertThat(endRound(100, BYTES)).isEqualTo(rig.log.base().index());
        assertThat(endRound(150, BYTES)).isLessThan(rig.log.base().index());
    }

    /** Follower a takes 2 T to reach the present end of the log, which this returns. */
    private long endRound(int written, long snapshotBytes) {
        long target = rig.log.last().index();
        rig.now += 2 * T;
        rig.write(written, BYTES);
        acknowledge(target);
        rig.snapshot(snapshotBytes);
        return target;
    }

    @Test
    void beyondTheDiskLimitTheFollowerLosesItsEntriesAndWritesGoOn() {
        rig.perform(rig.log.shareDisk(3 * HEAP, 3 * HEAP, 0));
        long index = pull();
        for (int i = 0; i < 10; i++) {
            rig.write(50, BYTES);
            assertThat(rig.log.retainedBytes()).isLessThan(3 * HEAP + 2 * BYTES);
            rig.snapshot(LARGE);
            rig.perform(rig.log.pulled(Logs.peer("a"), index, 0, rig.now));
        }

        assertThat(Logs.answers(rig.effects)).isEmpty();
        assertThat(rig.log.retainedBytes()).isZero();
        assertThat(warnings()).singleElement().asString().contains("log-disk-bytes-max", "newer snapshot");
    }

    @Test
    void theIndexOfManySmallRecordsCountsAgainstTheHeap() {
        long index = pull();
        for (int i = 0; i < 30; i++) {
            rig.write(100, 1);
            rig.snapshot(LARGE);
        }

        assertThat(Logs.answers(rig.effects)).isEmpty();
        assertThat(rig.log.base().index()).isGreaterThan(index);
        assertThat(rig.heapPeak).isLessThan(HEAP);
    }

    @Test
    void withoutASnapshotWritesGoOnUpToTheDiskLimit() {
        rig.perform(rig.log.shareDisk(3 * HEAP, 3 * HEAP, 0));
        rig.write(300, BYTES);

        assertThat(rig.log.retainedBytes()).isBetween(3 * HEAP - 2 * BYTES, 3 * HEAP);
        assertThat(rig.log.view(0).room().usage().limit()).isEqualTo(LogView.Limit.DISK);
    }

    @Test
    void aSmallShareEvictsLongBeforeItAsksForASnapshot() {
        rig.write(100, BYTES);
        assertThat(rig.log.share(HEAP / 2, true, 0)).isEmpty();
        assertThat(rig.log.bytes()).isLessThan(HEAP / 2);

        rig.write(50, BYTES);
        assertThat(rig.log.share(HEAP / 2, true, 0)).contains(new Effect.TakeSnapshot());
    }

    @Test
    void aTinyShareDoesNotMakeReadsTiny() {
        rig.write(100, BYTES);
        rig.restart();
        rig.perform(rig.log.share(BYTES, true, 0));
        rig.read();
        assertThat(rig.reads.element().bytesMax()).isEqualTo(HEAP / 16);
    }

    @Test
    void aRestartedReplicaAppliesItsLogWithinItsHeapLimit() {
        rig.write(500, BYTES);
        rig.restart();
        while (!rig.reads.isEmpty()) {
            rig.read();
        }

        assertThat(rig.replay().entries()).isEmpty();
        assertThat(rig.applied).isEqualTo(rig.written);
        assertThat(rig.heapPeak).isLessThan(HEAP);
    }

    @Test
    void aWrongResultIsNotSentAndTheReadIsRepeated() {
        long next = awaitRead() + 1;
        for (List<Entry> wrong : List.of(List.<Entry>of(), Logs.entries(next, 2), Logs.entries(next + 1, 1))) {
            rig.read(wrong);
            assertThat(sent()).isEmpty();
            assertThat(rig.reads).isEmpty();
            rig.now += T;
            rig.perform(rig.log.wake(rig.now));
            acknowledge(next - 1);
        }
        rig.read();

        assertThat(warnings()).hasSize(3);
        assertThat(sent()).startsWith(rig.written.get((int) next - 1));
    }

    @Test
    void readsThatKeepFailingRestartTheReplica() {
        rig.write(10, BYTES);
        rig.restart();
        for (int i = 1; i < JournalReads.FAILURES_MAX; i++) {
            rig.read(List.of());
            assertThat(rig.log.wakeAt()).isEqualTo(rig.now + T);
            rig.now += T;
            rig.perform(rig.log.wake(rig.now));
        }

        assertThatThrownBy(() -> rig.read(List.of())).hasMessageContaining("the replica restarts");
    }

    @Test
    void aReadThatCompactionOvertakesIsNoFailure() {
        awaitRead();
        rig.now += Replication.PULL_TIMEOUTS * T;
        rig.snapshot(LARGE);
        rig.read(List.of());

        assertThat(warnings()).isEmpty();
        assertThat(rig.log.bytes()).isZero();
    }

    @Test
    void aResultForAFormerLeaderIsDiscarded() {
        awaitRead();
        long reading = rig.log.bytes();
        rig.perform(rig.log.fence(2, 2, 0));
        long resigned = rig.log.bytes();
        rig.read();

        assertThat(sent()).isEmpty();
        assertThat(rig.log.bytes()).isEqualTo(resigned).isLessThan(reading);
    }

    @Test
    void onlyCommittedAndDurableEntriesAreEvicted() {
        List<Entry> entries =
                Logs.entries(1, LongStream.generate(() -> 1).limit(200).toArray());
        ReplicatedLog log = Logs.follower(1, List.of());
        log.share(1, false, 0);

        log.receive(Logs.peer("l"), Logs.append(1, 1, EntryId.NONE, entries, 100), 0);
        assertThat(log.evictedTo()).isZero();
        log.written(1, 0);
        assertThat(log.evictedTo()).isEqualTo(100);
    }

    @Test
    void aResentEntryIsComparedWithItsEvictedCopy() {
        rig.write(2, BYTES);
        long nonce =
                Logs.sent(rig.effects, "b", LogRpc.AppendEntries.class).get(0).nonce();
        rig.restart();
        rig.read();

        rig.from("b", new LogRpc.AppendEntries(1, 1, Logs.id(1, 1), rig.written.subList(1, 2), 1, nonce));
        rig.read();
        rig.from("b", new LogRpc.AppendEntries(1, 2, Logs.id(1, 1), Logs.entries(2, 1), 1, nonce));

        assertThatThrownBy(rig::read).isInstanceOf(ForkDetected.class);
    }

    @Test
    void evictedEntriesDoNotCountAgainstTheNode() {
        rig.write(50, BYTES);
        rig.perform(rig.log.share(HEAP / 4, false, 0));

        assertThat(rig.log.chargedBytes()).isLessThan(HEAP / 4);
    }
}
