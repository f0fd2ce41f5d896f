package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.murmuration.NotAppliedException;
import io.murmuration.machine.Table;
import org.junit.jupiter.api.Test;

/** The problems with which an application's own routes answer. */
final class ProblemResponseTest {
    @Test
    void aLimitOfZeroIsTheCallersMistake() {
        Throwable refusal =
                catchThrowable(() -> Table.of("orders", String.class).all().limitedTo(0));

        ProblemResponse response = ProblemResponse.of(
                        new NotAppliedException.QueryFailed(refusal.toString()), "/orders")
                .orElseThrow();

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("limit must be at least 1").doesNotContain("position");
    }
}
