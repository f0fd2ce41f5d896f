package io.murmuration.core.apply.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.tables.EffectBacklog.QueueSize;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PartitionUseTest {
    private static final QueueSize NONE = new QueueSize(0, 0);

    private final PartitionUse use = new PartitionUse();

    @Test
    void thousandsOfPartitionsAreToldApart() {
        IntStream.range(0, 8_000).forEach(n -> use.add("down" + n % 4_000, 1, 10));
        PartitionUse copy = use.copy();
        assertThat(IntStream.range(0, 1_000).mapToObj(n -> copy.of("quiet" + n)))
                .containsOnly(NONE);
        assertThat(copy.of("down7")).isEqualTo(new QueueSize(2, 20));
        assertThat(copy.totalUpTo(1, 15)).isEqualTo(new QueueSize(4_000, 60_000));
    }

    @Test
    void furtherPartitionsAreNeverCountedTooLowAndLeaveNothingBehind() {
        IntStream.range(0, 6_000).forEach(n -> use.add("p" + n, 1, n));
        IntStream.range(0, 3_000).forEach(n -> use.add("p" + n, -1, n));
        // These are in the sketch, and now get an exact count too.
        IntStream.range(3_000, 6_000).forEach(n -> use.add("p" + n, 1, 7));
        IntStream.range(3_000, 6_000).forEach(n -> use.add("p" + n, -1, n));
        assertThat(IntStream.range(3_000, 6_000).mapToObj(n -> use.of("p" + n)))
                .allMatch(own -> own.count() >= 1 && own.bytes() >= 7);

        IntStream.range(3_000, 6_000).forEach(n -> use.add("p" + n, -1, 7));
        assertThat(use.totalUpTo(Integer.MAX_VALUE, Long.MAX_VALUE)).isEqualTo(NONE);
    }
}
