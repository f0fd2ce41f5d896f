package io.murmuration.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class PeerLoadTest {
    @Test
    void aPacedLoadKeepsSendingDuringAStallAndCountsIt() throws InterruptedException {
        CompletableFuture<Long> stalled = new CompletableFuture<>();
        PeerLoad load = new PeerLoad(key -> stalled);

        load.pace(1_000, Duration.ofMillis(100));
        stalled.complete(0L);

        assertThat(load.stop(Duration.ZERO)).isTrue();
        PeerLoad.Sample sample = load.sample();
        assertThat(sample.nanos().getTotalCount()).isEqualTo(100);
        assertThat(sample.nanos().getValueAtPercentile(50))
                .isGreaterThan(Duration.ofMillis(48).toNanos());
    }
}
