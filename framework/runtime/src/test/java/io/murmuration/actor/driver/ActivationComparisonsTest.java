package io.murmuration.actor.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.LogMessage;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ActivationComparisonsTest {

    @Test
    void aHundredShardsCompareOneAfterAnother() {
        List<Object> sent = new ArrayList<>();
        ReplicaHost host = (ReplicaHost) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReplicaHost.class},
                (proxy, method, arguments) -> sent.add(arguments[0]));
        ComparisonTurns turns = new ComparisonTurns();
        List<ActivationComparisons> shards = Stream.generate(() -> new ActivationComparisons(turns, host))
                .limit(100)
                .toList();
        shards.forEach(shard -> shard.follow(1));
        // One loses its leadership while it waits.
        shards.get(1).follow(0);
        shards.get(0).follow(1);
        assertThat(sent).hasSize(1);
        GatewayMessage.CompareStates first = (GatewayMessage.CompareStates) sent.remove(0);
        assertThat(first.awaited().getAsBoolean()).isTrue();

        shards.get(0).follow(0);
        shards.subList(2, 100).forEach(shard -> shard.follow(1));

        assertThat(first.awaited().getAsBoolean()).isFalse();
        assertThat(sent).hasExactlyElementsOfTypes(LogMessage.Wake.class, GatewayMessage.CompareStates.class);
    }
}
