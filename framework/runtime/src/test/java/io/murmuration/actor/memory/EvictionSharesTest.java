package io.murmuration.actor.memory;

import static io.murmuration.actor.memory.EvictionShares.UNCHANGED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests which consumers must release memory, how much and when. */
public class EvictionSharesTest {
    /** An ample budget for actor tests that do not share it. */
    public static final EvictionShares PLENTY = new EvictionShares(Long.MAX_VALUE, System::nanoTime);

    private static final long MIB = 1 << 20;

    private final AtomicLong now = new AtomicLong();
    private final EvictionShares memory = new EvictionShares(120 * MIB, now::get);
    private final AtomicInteger wakes = new AtomicInteger();
    private final EvictionShares.Part large = memory.join(MemoryUse.LOGS, wakes::incrementAndGet);
    private final EvictionShares.Part small = memory.join(MemoryUse.LOGS, () -> {});

    private void pass() {
        now.addAndGet(TimeUnit.SECONDS.toNanos(1));
    }

    @Test
    void imposesNoLimitsWhileHalfOfTheBudgetIsFree() {
        assertThat(large.adjust(49 * MIB)).isEqualTo(UNCHANGED);
        assertThat(small.adjust(MIB)).isEqualTo(UNCHANGED);
    }

    @Test
    void limitsEachUserToItsShareOnlyWhileMemoryIsScarce() {
        assertThat(large.adjust(60 * MIB)).isEqualTo(50 * MIB);
        assertThat(small.adjust(MIB)).isEqualTo(50 * MIB);
        assertThat(memory.isFull()).isFalse();

        pass();
        assertThat(large.adjust(20 * MIB)).isEqualTo(Long.MAX_VALUE);
        assertThat(large.adjust(20 * MIB)).isEqualTo(UNCHANGED);
        assertThat(small.adjust(MIB)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void sendsALimitAtMostTenTimesASecond() {
        large.adjust(60 * MIB);

        assertThat(large.adjust(61 * MIB)).isEqualTo(UNCHANGED);
        pass();
        assertThat(large.adjust(62 * MIB)).isEqualTo(50 * MIB);
    }

    @Test
    void leavingReleasesAUsersMemoryAndShare() {
        large.adjust(110 * MIB);
        assertThat(memory.isFull()).isTrue();

        large.leave();

        assertThat(memory.isFull()).isFalse();
        small.adjust(60 * MIB);
        pass();
        assertThat(small.adjust(60 * MIB)).as("nobody else is left").isEqualTo(100 * MIB);
    }

    @Test
    void wakesAnIdleHolderOnceWhenItsShareShrinks() {
        large.adjust(49 * MIB);
        small.adjust(2 * MIB);

        assertThat(wakes).hasValue(1);
        assertThat(large.adjust(49 * MIB)).isEqualTo(50 * MIB);
        pass();
        small.adjust(3 * MIB);
        assertThat(wakes).hasValue(1);
    }

    @Test
    void aBorrowerIsWokenAndGetsItsEqualShareWhenThePoolFills() {
        AtomicInteger recalls = new AtomicInteger();
        memory.join(MemoryUse.LOGS, () -> {});
        EvictionShares.Part hot = memory.join(MemoryUse.LOGS, () -> 2, recalls::incrementAndGet);
        large.adjust(10 * MIB);
        assertThat(hot.adjust(45 * MIB)).isEqualTo(50 * MIB);

        pass();
        small.adjust(50 * MIB);

        assertThat(recalls).hasValue(1);
        assertThat(hot.adjust(45 * MIB)).isEqualTo(25 * MIB);
    }
}
