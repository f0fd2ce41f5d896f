package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.log.QueuedMessage.Kind;
import org.junit.jupiter.api.Test;

final class LogWindowTest {
    private static final long MILLI = 1_000_000;

    private final LogWindow window = new LogWindow(500 * MILLI, 0, 0);
    private long index;
    private long now;
    private long queryMillis;

    /** Commits and applies batches of up to 1,000 entries, and returns the size of the last. */
    private int rounds(int count, long fixedMillis, long writeMillis, long foldMillis) {
        int size = 0;
        for (int round = 0; round < count; round++) {
            size = Math.min(1_000, window.room(Kind.CALLER, 0));
            window.began(now);
            window.appended(index + size, index, now);
            index += size;
            now += (fixedMillis + size * writeMillis) * MILLI;
            window.committed(index, now);
            now += (queryMillis + size * foldMillis) * MILLI;
            window.applied(Kind.CALLER, index, size * foldMillis * MILLI, now);
        }
        return size;
    }

    @Test
    void aCostForEachWrittenEntryShrinksTheBatches() {
        assertThat(rounds(10, 2, 0, 0)).isEqualTo(1_000);
        assertThat(rounds(10, 2, 5, 0)).isBetween(40, 60);
        assertThat(rounds(2, 2, 0, 0)).isEqualTo(1_000);
    }

    @Test
    void slowFoldsShrinkTheBatchesToOneEntry() {
        assertThat(rounds(10, 2, 0, 300)).isEqualTo(1);
        assertThat(rounds(20, 2, 0, 0)).isEqualTo(1_000);
    }

    @Test
    void aFixedDelayShrinksFewBatches() {
        rounds(10, 2, 0, 0);
        assertThat(rounds(3, 600, 0, 0)).isEqualTo(1_000);
    }

    @Test
    void theDelayOfASlowQueryShrinksOneBatchOnly() {
        int before = rounds(10, 2, 0, 2);
        queryMillis = 600;
        rounds(1, 2, 0, 2);
        queryMillis = 0;
        assertThat(rounds(2, 2, 0, 2)).isEqualTo(before);
    }

    @Test
    void aWaitForAThreadDoesNotShrinkTheBatchesOfCheapFolds() {
        rounds(30, 2, 0, 0);
        queryMillis = 600;
        assertThat(rounds(10, 2, 0, 0)).isEqualTo(1_000);
    }

    @Test
    void onePauseDoesNotOpenTheWindow() {
        int before = rounds(10, 2, 0, 10);
        rounds(1, 5_000, 0, 10);
        assertThat(rounds(1, 2, 0, 10)).isLessThanOrEqualTo(before);
    }
}
