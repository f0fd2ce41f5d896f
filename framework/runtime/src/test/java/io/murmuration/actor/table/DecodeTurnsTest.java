package io.murmuration.actor.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class DecodeTurnsTest {
    private static final int LARGE = 1 << 20;

    private final DecodeTurns turns = new DecodeTurns(8 * LARGE, Duration.ofHours(1));

    @Test
    void aLargeRowWaitsForTheTurnBeforeIt() {
        turns.used(LARGE);
        DecodeTurns.Turn first = turns.await();

        var second = CompletableFuture.supplyAsync(turns::await, task -> new Thread(task).start());
        while (!first.source().hasQueuedThreads()) {
            assertThat(second).isNotDone();
            Thread.onSpinWait();
        }
        first.end();

        assertThat(second).succeedsWithin(Duration.ofMinutes(1)).isNotNull();
    }

    @Test
    void smallRowsNeedNoTurnOnceALargeOneIsLongPast() {
        turns.used(LARGE);
        turns.used(100);
        assertThat(turns.permitsFor(turns.expectedBytes())).isPositive();

        for (int count = 0; count < 2_000; count++) {
            turns.used(100);
        }

        assertThat(turns.await()).isNull();
    }

    @Test
    void aTurnThatHangsNoLongerCounts() {
        DecodeTurns impatient = new DecodeTurns(LARGE, Duration.ZERO);
        DecodeTurns.Turn hung = impatient.await();

        DecodeTurns.Turn next = impatient.await();
        hung.end();

        assertThat(next.source().availablePermits()).isZero();
    }
}
