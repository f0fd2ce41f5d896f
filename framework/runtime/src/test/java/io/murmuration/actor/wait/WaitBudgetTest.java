package io.murmuration.actor.wait;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class WaitBudgetTest {
    private static final long MILLI = 1_000_000;
    private static final long PAUSE_MAX = 250 * MILLI;

    private final WaitBudget budget = new WaitBudget(2, 1, 5, new AtomicInteger());

    @Test
    void theWaitersOfOneGroupLeaveRoomForThoseOfAnother() {
        WaitBudget shared = new WaitBudget(80, 1, 1, new AtomicInteger());
        int own = 0;
        while (shared.admit(own, 2)) {
            own++;
        }
        assertThat(own).isEqualTo(70);
        assertThat(shared.admit(0, 2)).isTrue();
        assertThat(shared.admit(1, 2)).isTrue();
    }

    @Test
    void busyGroupsShareThePercentageEqually() {
        long[] resumeAt = new long[10];
        int[] sweeps = new int[resumeAt.length];
        for (long now = 0; now < 100_000 * MILLI; now += MILLI) {
            for (int group = 0; group < resumeAt.length; group++) {
                if (resumeAt[group] <= now) {
                    sweeps[group]++;
                    resumeAt[group] = budget.charge(MILLI, PAUSE_MAX, now);
                }
            }
        }

        assertThat(Arrays.stream(sweeps)).allSatisfy(count -> assertThat(count).isBetween(495, 506));
    }

    @Test
    void occasionalWorkIsNotDelayedAndOneLongSweepOnlyBriefly() {
        assertThat(budget.charge(MILLI, PAUSE_MAX, -5)).isLessThan(-5);
        assertThat(budget.charge(10_000 * MILLI, PAUSE_MAX, 1_000 * MILLI)).isBetween(1_100 * MILLI, 1_250 * MILLI);
    }

    @Test
    void refusesLimitsThatAreOutOfRange() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new WaitBudget(1, 1, 0, new AtomicInteger()))
                .withMessage("murmuration.waiters.cpu-percent is 0; it must be 1 to 6400.");
        assertThatIllegalArgumentException().isThrownBy(() -> new WaitBudget(-1, 1, 5, new AtomicInteger()));
        assertThatIllegalArgumentException().isThrownBy(() -> new WaitBudget(1, 0, 5, new AtomicInteger()));
    }
}
