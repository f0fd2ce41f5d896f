package io.murmuration.sharding.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class EntityPlacementTest {
    private static final int NONE = -1;
    private static final List<String> KEYS =
            IntStream.range(0, 40).mapToObj(n -> "T" + n % 8 + ":A" + n).toList();

    record Deposit(String tenant, String account, long number) implements Command<Long> {}

    /** No sample of it can be built. */
    record Checked(String account, String currency) implements Command<Long> {
        Checked {
            if (!currency.equals("EUR")) {
                throw new IllegalArgumentException(currency);
            }
        }
    }

    private static <C extends Command<Long>> ShardedGroup<?> service(
            Class<C> type, Function<C, String> entity, Function<C, String> routing) {
        var machine = Entities.startingFrom(0L, type, entity)
                .on(type, (sum, any, meta) -> Applied.of(sum + 1, sum))
                .build();
        return ShardedGroup.of("bank", machine, type, routing, ShardSettings.ofShards(4));
    }

    @Test
    void anEntityKeepsItsShardAtAnEqualCount() {
        var placement = new EntityPlacement(service(Deposit.class, Deposit::account, Deposit::tenant), 4, false);
        for (int shard = 0; shard < 4; shard++) {
            assertThat(placement.shardOf("ann", shard, true)).hasValue(shard);
        }
    }

    @Test
    void anotherRoutingKeyPlacesNothingElse() {
        for (ShardedGroup<?> service : List.of(
                service(Deposit.class, Deposit::account, Deposit::tenant),
                service(Deposit.class, Deposit::account, each -> each.account().split(":", -1)[0]),
                service(Deposit.class, Deposit::account, each -> each.account().toLowerCase(Locale.ROOT)),
                service(Deposit.class, each -> each.tenant() + ":" + each.account(), Deposit::tenant))) {
            assertThat(new EntityPlacement(service, 4, false).shardOf("T:A", NONE, true))
                    .isEmpty();
            assertThat(new EntityPlacement(service, 1, false).shardOf("T:A", 0, true))
                    .isEmpty();
            assertThat(new EntityPlacement(service.withSettings(ShardSettings.ofShards(1)), 4, false)
                            .shardOf("T:A", 3, true))
                    .hasValue(0);
        }
    }

    @Test
    void aFunctionThatDiffersOnlyForALateKeyIsNoticed() {
        var placement = new EntityPlacement(
                service(Deposit.class, each -> "" + each.number(), each -> "" + each.number() % 100), 1, false);
        IntStream.range(0, 100)
                .forEach(n -> assertThat(placement.shardOf("" + n, NONE, true)).isPresent());
        assertThat(placement.shardOf("100", NONE, true)).isEmpty();
    }

    @Test
    void aFunctionThatReturnsTheEntityKeyPlacesEverything() {
        Function<Deposit, String> both = each -> each.tenant() + ":" + each.account();
        for (ShardedGroup<?> service : List.of(
                service(Deposit.class, Deposit::account, Deposit::account),
                service(Deposit.class, Deposit::account, each -> each.account().toUpperCase(Locale.ROOT)),
                service(Deposit.class, both, both))) {
            var placement = new EntityPlacement(service, 1, false);
            for (String key : KEYS) {
                assertThat(placement.shardOf(key, NONE, true)).hasValue(service.shardOf(key));
                assertThat(placement.shardOf(key, 0, true)).hasValue(service.shardOf(key));
            }
        }
    }

    @Test
    void withoutSamplesTheFormerShardsDecide() {
        ShardedGroup<?> service = service(Checked.class, Checked::account, Checked::account);
        var placement = new EntityPlacement(service, 2, false);
        int home = service.withSettings(ShardSettings.ofShards(2)).shardOf("ann");
        assertThat(placement.shardOf("ann", home, true)).hasValue(service.shardOf("ann"));
        assertThat(placement.shardOf("ann", 1 - home, true)).isEmpty();
        assertThat(placement.shardOf("ann", NONE, true)).isEmpty();
    }
}
