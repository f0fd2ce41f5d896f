package io.murmuration.bootstrap.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.DeclinedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class LeaderTransferTest {
    private final Exception busy = new DeclinedException("The leader is busy.");
    private final Exception silent = new DeclinedException("b is silent.");
    private final Exception timedOut = new TimeoutException("It is catching up.");

    private final List<String> attempts = new ArrayList<>();
    private Duration remaining = Duration.ofSeconds(12);

    @Test
    void givesEachReasonOnce() {
        var result = transfer(Map.of("a", busy, "b", silent, "c", busy), "a", "b", "c");

        assertFails(result, "The leader is busy. b is silent.");
    }

    @Test
    void successorThatIsCatchingUpLeavesTimeForTheNext() {
        var result = transfer(Map.of("a", timedOut), "a", "b");

        assertThat(result).isCompletedWithValue("b");
        assertThat(attempts).containsExactly("a for 4 s", "b for 4 s");
    }

    @Test
    void itGetsTheRestOfTheTimeIfTheOthersDecline() {
        var result = transfer(Map.of("a", timedOut, "b", silent), "a", "b");

        assertFails(result, "It is catching up.");
        assertThat(attempts).containsExactly("a for 4 s", "b for 4 s", "a for 8 s");
    }

    @Test
    void onlyRemainingSuccessorGetsAllTheTime() {
        var result = transfer(Map.of("a", timedOut, "b", silent), "b", "a");

        assertFails(result, "It is catching up.");
        assertThat(attempts).containsExactly("b for 4 s", "a for 12 s");
    }

    private CompletionStage<String> transfer(Map<String, Exception> failures, String... successors) {
        return new LeaderTransfer(
                        (next, timeout) -> {
                            attempts.add(next + " for " + timeout.toSeconds() + " s");
                            Exception failure = failures.get(next);
                            if (failure instanceof TimeoutException) {
                                remaining = remaining.minus(timeout);
                            }
                            return failure == null
                                    ? CompletableFuture.completedFuture(null)
                                    : CompletableFuture.failedFuture(failure);
                        },
                        () -> remaining)
                .tryEach(List.of(successors));
    }

    private static void assertFails(CompletionStage<String> result, String message) {
        assertThat(result)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .withMessage(message);
    }
}
