package io.murmuration.bootstrap.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.NotAppliedException;
import java.time.Duration;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.Test;

final class ApiExceptionTest {
    @Test
    void overloadedGroupAsksForARetry() {
        HttpResponse response = ApiException.of(new NotAppliedException.Overloaded("Full.", Duration.ofMillis(50)))
                .response();

        assertThat(response.status().intValue()).isEqualTo(429);
        assertThat(response.getHeader("Retry-After").map(HttpHeader::value)).hasValue("1");
    }
}
