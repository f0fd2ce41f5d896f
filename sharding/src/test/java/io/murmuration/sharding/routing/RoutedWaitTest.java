package io.murmuration.sharding.routing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.NotAppliedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RoutedWaitTest {
    @Test
    void aWaitWithoutARouteAtItsEndTimesOut() {
        Scheduler scheduler = Scheduler.of(Runnable::run);
        RouteSwitch routes = new RouteSwitch("g", scheduler, () -> null, () -> {
            throw new IllegalStateException("The replica is being erased.");
        });

        var wait = RoutedWait.start(
                routes, scheduler, Duration.ofMillis(300), (client, left) -> new CompletableFuture<>());

        assertThatThrownBy(wait::join).hasCauseInstanceOf(NotAppliedException.NoLeader.class);
    }
}
