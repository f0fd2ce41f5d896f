package io.murmuration.actor.replica;

import static io.murmuration.actor.replica.NodeMemoryBudget.AS_IT_IS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Who gives back how much, and when. */
class NodeMemoryBudgetTest {
    /** For tests of actors that share it with nobody. */
    static final NodeMemoryBudget PLENTY = new NodeMemoryBudget(Long.MAX_VALUE, System::nanoTime);

    private static final long MIB = 1 << 20;

    private final AtomicLong now = new AtomicLong();
    private final NodeMemoryBudget memory = new NodeMemoryBudget(100 * MIB, now::get);
    private final NodeMemoryBudget.Part large = memory.join();
    private final NodeMemoryBudget.Part small = memory.join();

    private void pass() {
        now.addAndGet(TimeUnit.SECONDS.toNanos(1));
    }

    @Test
    void nobodyIsToldAnythingWhileHalfOfItIsFree() {
        assertThat(large.adjust(49 * MIB)).isEqualTo(AS_IT_IS);
        assertThat(small.adjust(MIB)).isEqualTo(AS_IT_IS);
    }

    @Test
    void eachKeepsToItsShareWhileItIsScarceAndToItsOwnBoundsAfterwards() {
        assertThat(large.adjust(60 * MIB)).isEqualTo(50 * MIB);
        assertThat(small.adjust(MIB)).isEqualTo(50 * MIB);
        assertThat(memory.isFull()).isFalse();

        pass();
        assertThat(large.adjust(20 * MIB)).isEqualTo(Long.MAX_VALUE);
        assertThat(large.adjust(20 * MIB)).isEqualTo(AS_IT_IS);
        assertThat(small.adjust(MIB)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void isAskedForTenTimesASecondAtMost() {
        large.adjust(60 * MIB);

        assertThat(large.adjust(61 * MIB)).isEqualTo(AS_IT_IS);
        pass();
        assertThat(large.adjust(62 * MIB)).isEqualTo(50 * MIB);
    }

    @Test
    void whoHasLeftKeepsNothing() {
        large.adjust(110 * MIB);
        assertThat(memory.isFull()).isTrue();

        large.leave();

        assertThat(memory.isFull()).isFalse();
        small.adjust(60 * MIB);
        pass();
        assertThat(small.adjust(60 * MIB)).as("nobody else is left").isEqualTo(100 * MIB);
    }
}
