package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.LogRpc;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a leader with little heap retains for follower a, which is down. */
final class AbsentFollowerTest {
    private static final long HEAP = JournaledLog.HEAP_BYTES;
    private static final long LARGE = 1L << 30;

    private JournaledLog rig = new JournaledLog(LARGE);

    /** Writes about so many times the heap. The routine tail is two of those. */
    private void write(int heaps, long snapshotBytes) {
        for (int i = 0; i < heaps; i++) {
            rig.write(60, 1_000);
            rig.snapshot(snapshotBytes);
            rig.perform(rig.log.share(HEAP, false, rig.now));
        }
    }

    private long acknowledgeAll() {
        rig.from("a", new LogRpc.Matched(1, Long.MAX_VALUE, rig.log.last().index()));
        return rig.log.last().index();
    }

    @Test
    void itsEntriesOutlastTheRoutineTailUntilItHasThem() {
        write(1, LARGE);
        long match = acknowledgeAll();
        rig.now += Replication.PULL_TIMEOUTS * JournaledLog.T;

        write(10, LARGE);
        assertThat(rig.log.base().index()).isEqualTo(match);

        acknowledgeAll();
        write(1, LARGE);
        assertThat(rig.log.retainedBytes()).isLessThanOrEqualTo(2 * HEAP);
    }

    @Test
    void theConfiguredTailAppliesOnlyOnceItHasStoppedAdvancing() {
        rig = new JournaledLog(1);
        rig.write(1, 1_000);
        long match = acknowledgeAll();

        write(6, LARGE);
        assertThat(rig.log.base().index()).isEqualTo(match);

        rig.now += Replication.PULL_TIMEOUTS * JournaledLog.T;
        write(1, LARGE);
        assertThat(rig.log.retainedBytes()).isZero();
    }

    @Test
    void aNewLeaderKeepsItsWholeLogForAFollowerThatHasNotAnswered() {
        write(5, 1);
        long base = rig.log.base().index();
        rig.perform(rig.log.fence(2, 2, 0));
        rig.perform(rig.log.lead(2, new Moment(0, 1)));

        write(8, LARGE);

        assertThat(rig.log.base().index()).isPositive().isEqualTo(base);
    }

    @ParameterizedTest
    @CsvSource({"6, 1000, 10", "1000, 12, 10", "1000, 1000, 40"})
    void theSnapshotsSizeTheDiskAndTheIndexEachEndTheRetention(int snapshot, int disk, int written) {
        rig.perform(rig.log.shareDisk(disk * HEAP, disk * HEAP, 0));

        write(written, snapshot * HEAP);

        assertThat(rig.log.retainedBytes()).isLessThanOrEqualTo(4 * HEAP);
        assertThat(rig.heapPeak).isLessThan(HEAP);
        assertThat(Logs.answers(rig.effects)).isEmpty();
    }

    @Test
    void aPurgeDoesNotWaitForIt() {
        write(10, LARGE);

        rig.perform(rig.log.dropTo(rig.log.snapshot(), 0));

        assertThat(rig.log.retainedBytes()).isZero();
    }
}
