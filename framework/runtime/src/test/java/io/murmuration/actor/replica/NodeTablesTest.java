package io.murmuration.actor.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeTablesTest {
    @ParameterizedTest
    @CsvSource({"128, 64", "256, 128", "512, 256", "16384, 256"})
    void theDefaultMemoryFollowsTheHeapUpToALimit(long heapMib, long expectedMib) {
        long byDefault = ConfigFactory.defaultReference().getBytes("murmuration.entities.memory-max");

        assertThat(NodeTables.memoryBytes(byDefault, heapMib << 20)).isEqualTo(expectedMib << 20);
    }

    @Test
    void aConfiguredMemoryHoldsOnASmallHeap() {
        assertThat(NodeTables.memoryBytes(1 << 30, 128 << 20)).isEqualTo(1 << 30);
    }
}
