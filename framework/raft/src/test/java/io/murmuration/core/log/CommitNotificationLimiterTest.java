package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CommitNotificationLimiterTest {
    private static final long SECOND = 1_000_000_000;

    private final CommitNotificationLimiter news = new CommitNotificationLimiter();

    private long takenInSecond(int second) {
        return LongStream.range(0, 10_000)
                .filter(step -> news.take(second * SECOND + step * SECOND / 10_000))
                .count();
    }

    @Test
    void allowsALimitedRateOnlyWhileWaitersAreAnnounced() {
        assertThat(takenInSecond(0)).isZero();

        news.extend(3 * SECOND, SECOND);

        assertThat(takenInSecond(1)).isEqualTo(258);
        assertThat(takenInSecond(2)).isEqualTo(250);
        assertThat(takenInSecond(3)).isZero();
    }
}
