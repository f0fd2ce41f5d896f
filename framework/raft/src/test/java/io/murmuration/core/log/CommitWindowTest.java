package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CommitWindowTest {
    private static final long MILLI = 1_000_000;

    private final CommitWindow window = new CommitWindow(500 * MILLI);
    private long index;
    private long now;

    /** Commits batches of up to 1,000 entries, and returns the size of the last. */
    private int rounds(int count, long fixedMillis, long entryMillis) {
        int size = 0;
        for (int round = 0; round < count; round++) {
            size = Math.min(1_000, window.room(0));
            window.appended(index + size, index, now);
            now += (fixedMillis + size * entryMillis) * MILLI;
            index += size;
            window.committed(index, now);
        }
        return size;
    }

    @Test
    void aCostForEachEntryShrinksTheBatches() {
        assertThat(rounds(3, 2, 0)).isEqualTo(1_000);
        assertThat(rounds(10, 2, 5)).isBetween(40, 60);
        assertThat(rounds(2, 2, 0)).isEqualTo(1_000);
    }

    @Test
    void aFixedDelayShrinksOneBatchOnly() {
        rounds(3, 2, 0);

        assertThat(rounds(3, 600, 0)).isEqualTo(1_000);
    }
}
