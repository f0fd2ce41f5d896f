package io.murmuration.bootstrap.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.DeclinedException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LeaderTransferTest {
    @Test
    void givesEachReasonOnce() {
        var result = LeaderTransfer.tryEach(
                List.of("a", "b", "c"),
                next -> CompletableFuture.failedFuture(
                        new DeclinedException(next.equals("b") ? "b is silent." : "The leader is busy.")),
                new LinkedHashSet<>());

        assertThat(result)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .withMessage("The leader is busy. b is silent.");
    }
}
