package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class StateComparisonTest {
    private static StateComparison of(Map<String, String> hashes, Map<String, String> unanswered) {
        return new StateComparison("bank", 7, hashes, unanswered);
    }

    @Test
    void isConsistentOnlyIfAllMembersAnswerAndAgree() {
        assertThat(of(Map.of("a", "01", "b", "01"), Map.of()).consistent()).isTrue();
        assertThat(of(Map.of("a", "01", "b", "02"), Map.of()).consistent()).isFalse();
        assertThat(of(Map.of("a", "01", "b", "01"), Map.of("c", "down")).consistent())
                .isFalse();
        assertThat(of(Map.of(), Map.of()).consistent()).isFalse();
    }

    @Test
    void namesTheMembersOutsideTheMajority() {
        assertThat(of(Map.of("a", "01", "b", "02", "c", "01"), Map.of()).differing())
                .containsExactly("b");
        assertThat(of(Map.of("a", "01"), Map.of("b", "down", "c", "down")).differing())
                .isEmpty();
    }

    @Test
    void namesAllThatAnsweredIfNoHashHasAMajority() {
        assertThat(of(Map.of("b", "01", "a", "02"), Map.of("c", "down")).differing())
                .containsExactly("a", "b");
    }
}
