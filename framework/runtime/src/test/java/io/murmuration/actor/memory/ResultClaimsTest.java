package io.murmuration.actor.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ResultClaimsTest {
    private long freeBytes = 1_000;
    private final NodeMemory node =
            new NodeMemory(() -> 600, Long.MAX_VALUE, true, (bytes, spare) -> bytes <= freeBytes, () -> 0);
    private final ResultClaims one = new ResultClaims(node);
    private final ResultClaims other = new ResultClaims(node);

    @Test
    void aLoneResultMayUseTheFreeHeapAndNoMore() {
        assertThat(one.claim(1, 500)).isTrue();
        assertThat(one.claim(1, 1_000)).isTrue();
        assertThat(one.claim(1, 1_001)).isFalse();
        assertThat(node.resultBytes).hasValue(0);
    }

    @Test
    void theHeapIsNotMeasuredWithinTheAllowance() {
        freeBytes = 0;

        assertThat(one.claim(1, 200)).isTrue();
    }

    @Test
    void aLargeResultExcludesOnlyLargeOnesUntilItIsApplied() {
        assertThat(one.claim(1, 300)).isTrue();
        one.retain(0, 1);
        assertThat(other.claim(1, 50)).isTrue();
        assertThat(other.claim(1, 300)).isFalse();

        one.retain(1, 1);
        assertThat(other.claim(2, 300)).isTrue();
    }

    @Test
    void aDroppedDryRunAndAStoppedReplicaReleaseTheirClaims() {
        assertThat(one.claim(1, 50) && other.claim(1, 50)).isTrue();

        one.retain(0, 0);
        other.clear();

        assertThat(node.resultBytes).hasValue(0);
    }
}
