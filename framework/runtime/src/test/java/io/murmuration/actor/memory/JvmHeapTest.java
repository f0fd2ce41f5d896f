package io.murmuration.actor.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class JvmHeapTest {
    private static final long MAX = Runtime.getRuntime().maxMemory();

    private static boolean measuresForASnapshot(boolean dataIsFull, long survived) {
        AtomicLong measurements = new AtomicLong();
        assertThat(new JvmHeap(() -> dataIsFull, measurements::incrementAndGet, () -> survived).canEncode(1_000))
                .isTrue();
        return measurements.get() > 0;
    }

    @Test
    void aSnapshotIsMeasuredOnlyOnASignOfAShortage() {
        assertThat(measuresForASnapshot(false, MAX / 2)).isFalse();
        assertThat(measuresForASnapshot(true, MAX / 2)).isTrue();
        assertThat(measuresForASnapshot(false, MAX / 4 * 3)).isTrue();
    }

    @Test
    void aLoadMayUseTheLastTenthOfTheHeap() {
        assertThat(new JvmHeap(() -> true, () -> MAX / 100 * 93, () -> 0).canLoad(0))
                .isTrue();
    }

    @Test
    void twoLoadsDoNotCountOnTheSameRoom() {
        Heap heap = new JvmHeap(() -> false, () -> 0, () -> 0);
        HeapClaim first = new HeapClaim(heap);
        HeapClaim second = new HeapClaim(heap);

        assertThat(first.take(MAX / 2, 10)).isTrue();
        assertThat(second.take(MAX / 2, 10)).isFalse();
        first.close();
        assertThat(second.take(MAX / 2, 10)).isTrue();
    }
}
