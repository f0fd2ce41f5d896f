package io.murmuration.actor.driver;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogDiskBudgetTest {
    private static final long MIB = 1 << 20;

    @Test
    void aLogUsesWhatOthersLeaveAndCanAlwaysHaveItsEqualShare() {
        LogDiskBudget budget = new LogDiskBudget(100 * MIB);
        LogDiskBudget.Part large = budget.join(0);
        LogDiskBudget.Part small = budget.join(0);
        large.adjust(80 * MIB, 0);
        small.adjust(10 * MIB, 0);
        assertThat(large.limit()).isEqualTo(90 * MIB);
        assertThat(small.limit()).isEqualTo(50 * MIB);

        small.adjust(40 * MIB, 0);
        assertThat(large.limit()).isEqualTo(60 * MIB);

        large.leave();
        assertThat(small.limit()).isEqualTo(100 * MIB);
    }
}
