package io.murmuration.core.apply.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StateGrowthTest {
    private record Notes(long edits, Map<String, List<String>> byUser) {}

    private static long growthTo(Map<String, List<String>> next) {
        return StateGrowth.between(new Notes(1, Map.of("a", List.of("one"))), new Notes(1_000, next));
    }

    @Test
    void addingAtAnyDepthIsGrowth() {
        assertThat(growthTo(Map.of("a", List.of("one"), "b", List.of()))).isPositive();
        assertThat(growthTo(Map.of("a", List.of("one", "two")))).isPositive();
        assertThat(growthTo(Map.of("a", List.of("longer")))).isPositive();
    }

    @Test
    void deletingAndReplacingAreNot() {
        assertThat(growthTo(Map.of())).isNegative();
        assertThat(growthTo(Map.of("a", List.of()))).isNegative();
        assertThat(growthTo(Map.of("a", List.of("two")))).isZero();
    }
}
