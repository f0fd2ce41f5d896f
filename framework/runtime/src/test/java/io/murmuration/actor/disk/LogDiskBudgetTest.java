package io.murmuration.actor.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogDiskBudgetTest {
    private static final long MIB = 1 << 20;

    @Test
    void aLogUsesWhatOthersLeaveAndCanAlwaysHaveItsEqualShare() {
        LogDiskBudget budget = new LogDiskBudget(100 * MIB);
        LogDiskBudget.Part large = budget.join(0);
        LogDiskBudget.Part small = budget.join(0);
        large.adjust(80 * MIB, 80 * MIB, 0);
        small.adjust(10 * MIB, 10 * MIB, 0);
        assertThat(large.limit()).isEqualTo(90 * MIB);
        assertThat(small.limit()).isEqualTo(50 * MIB);

        small.adjust(40 * MIB, 40 * MIB, 0);
        assertThat(large.limit()).isEqualTo(60 * MIB);

        large.leave();
        assertThat(small.limit()).isEqualTo(100 * MIB);
    }

    @Test
    void whatOneLogRetainsForASlowMemberGivesWayToTheCommandsOfAnother() {
        LogDiskBudget budget = new LogDiskBudget(100 * MIB);
        LogDiskBudget.Part pinned = budget.join(0);
        LogDiskBudget.Part busy = budget.join(0);
        Stream.generate(() -> budget.join(0)).limit(8).forEach(idle -> idle.adjust(0, 0, 0));
        pinned.adjust(95 * MIB, MIB, 0);
        assertThat(busy.limit()).isEqualTo(99 * MIB);
        assertThat(busy.retentionLimit()).isEqualTo(10 * MIB);

        busy.adjust(30 * MIB, 30 * MIB, 0);
        assertThat(pinned.retentionLimit()).isEqualTo(70 * MIB);

        pinned.leave();
        assertThat(busy.limit()).isEqualTo(100 * MIB);
    }

    @Test
    void aBusyLogBorrowsTheSharesOfIdleOnesUntilTheyWake() {
        LogDiskBudget budget = new LogDiskBudget(2_000 * MIB);
        LogDiskBudget.Part busy = budget.join(0);
        var others = Stream.generate(() -> budget.join(0)).limit(999).toList();
        busy.adjust(0, 0, 0);
        busy.adjust(1_000 * MIB, 1_000 * MIB, 0);
        assertThat(busy.routineShare()).isEqualTo(2_000 * MIB);

        busy.adjust(1_001 * MIB, 1_001 * MIB, 0);
        assertThat(busy.routineShare()).isEqualTo(1_000 * MIB);

        others.forEach(other -> other.adjust(0, 0, 0));
        others.forEach(other -> other.adjust(MIB / 2, MIB / 2, 0));
        assertThat(busy.routineShare()).isEqualTo(2 * MIB);
    }
}
