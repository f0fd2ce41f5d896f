package io.murmuration.bootstrap.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which groups the admin API leaves to a sharded service. */
final class ServicesTest {
    @ParameterizedTest
    @CsvSource({
        "a-1-0-of-12, true",
        "a-1-11-of-12, true",
        "a-1-placement, true",
        "a-1, false",
        "a-1-, false",
        "a-1-12-of-12, false",
        "a-1-01-of-12, false",
        "a-1-0-of-6, false",
        "a-1-99999999999-of-12, false",
        "a-1-audit, false"
    })
    void ownsOnlyItsShardsAndItsPlacementGroup(String group, boolean owned) {
        ShardedGroup<Long> definition = ShardedGroup.of(
                "a-1",
                ConsoleNodes.counter("any", () -> {}).machine(),
                ConsoleNodes.Add.class,
                add -> "key",
                ShardSettings.ofShards(12));

        assertThat(Services.owns(definition, group)).isEqualTo(owned);
    }
}
