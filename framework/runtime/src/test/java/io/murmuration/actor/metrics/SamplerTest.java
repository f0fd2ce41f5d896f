package io.murmuration.actor.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Tags;
import io.murmuration.actor.GatewayMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class SamplerTest {
    private final TestInbox<GatewayMessage> gateway = TestInbox.create();
    private final CompletableFuture<String> stopped = new CompletableFuture<>();
    private final Sampler sampler = new Sampler(
            List.of(new GroupProbe("a", false, gateway.getRef()::tell, stopped, GroupRecorder.disabled())), null, 1);

    @Test
    void asksASilentGatewayOnlyOnceAndReportsItAsStalled() throws InterruptedException {
        assertThat(sampler.sample().asMap()).containsEntry(role("unknown"), 1.0);

        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> sampler.sample().asMap().containsKey(role("stalled")));

        assertThat(gateway.getAllReceived()).hasSize(1);
    }

    @Test
    void reportsAGroupThatHasEndedAsDown() throws InterruptedException {
        stopped.complete("It failed.");

        assertThat(sampler.sample().asMap())
                .containsEntry(role("stopped"), 1.0)
                .containsEntry(
                        new GaugeValues.Series(Metric.REPLICAS_WITH_FINDING, Tags.of("kind", "replica_down")), 1.0);
        assertThat(gateway.hasMessages()).isFalse();
    }

    private static GaugeValues.Series role(String role) {
        return new GaugeValues.Series(Metric.ROLE, Tags.of("group", "a", "role", role));
    }
}
