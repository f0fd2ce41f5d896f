package io.murmuration.actor.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeLogDiskBudgetTest {
    private static final long GIB = 1 << 30;

    @Test
    void theDefaultFitsTheVolume() {
        assertThat(NodeLogDiskBudget.defaultBytes(GIB, 4 * GIB, 0)).isEqualTo(GIB / 2);
        assertThat(NodeLogDiskBudget.defaultBytes(GIB, 100 * GIB, 0)).isEqualTo(2 * GIB);
        assertThat(NodeLogDiskBudget.defaultBytes(3 * GIB, 0, 0)).isEqualTo(3 * GIB);
    }

    @Test
    void theDefaultHoldsWhatTheHeapOfAnOlderReleaseDid() {
        assertThat(NodeLogDiskBudget.defaultBytes(GIB, GIB, 0)).isEqualTo(GIB / 4);
        assertThat(NodeLogDiskBudget.defaultBytes(GIB, GIB, GIB / 2)).isEqualTo(GIB / 2);
    }
}
