package io.murmuration.sharding.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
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
            if (!currency.equals("gold")) {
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
        var placement = new EntityPlacement(
                service(Deposit.class, Deposit::account, Deposit::tenant), 4, Partitions.NONE, false);
        for (int shard = 0; shard < 4; shard++) {
            assertThat(placement.shardOf("ann", shard, true)).hasValue(shard);
        }
    }

    @Test
    void theShardOfAPartitionIsNotKeptForAnotherRoutingKey() {
        var placement = new EntityPlacement(
                service(Deposit.class, Deposit::account, Deposit::tenant), 4, Partitions.at(':'), false);
        assertThat(placement.shardOf("T:A", 1, true)).isEmpty();
        assertThat(placement.refusal("T:A")).contains("The data is partitioned");
    }

    @Test
    void anotherRoutingKeyPlacesNothingElse() {
        for (ShardedGroup<?> service : List.of(
                service(Deposit.class, Deposit::account, Deposit::tenant),
                service(Deposit.class, Deposit::account, each -> each.account().split(":", -1)[0]),
                service(Deposit.class, Deposit::account, each -> each.account().toLowerCase(Locale.ROOT)),
                service(Deposit.class, each -> each.tenant() + ":" + each.account(), Deposit::tenant))) {
            assertThat(new EntityPlacement(service, 4, Partitions.NONE, false).shardOf("T:A", NONE, true))
                    .isEmpty();
            assertThat(new EntityPlacement(service, 1, Partitions.NONE, false).shardOf("T:A", 0, true))
                    .isEmpty();
            assertThat(new EntityPlacement(service.withSettings(ShardSettings.ofShards(1)), 4, Partitions.NONE, false)
                            .shardOf("T:A", 3, true))
                    .hasValue(0);
        }
    }

    @Test
    void aFunctionThatDiffersOnlyForALateKeyIsNoticed() {
        var placement = new EntityPlacement(
                service(Deposit.class, each -> "" + each.number(), each -> "" + each.number() % 100),
                1,
                Partitions.NONE,
                false);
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
            var placement = new EntityPlacement(service, 1, Partitions.NONE, false);
            for (String key : KEYS) {
                assertThat(placement.shardOf(key, NONE, true)).hasValue(service.shardOf(key));
                assertThat(placement.shardOf(key, 0, true)).hasValue(service.shardOf(key));
            }
        }
    }

    @Test
    void withoutSamplesTheFormerShardsDecide() {
        ShardedGroup<?> service = service(Checked.class, Checked::account, Checked::account);
        var placement = new EntityPlacement(service, 2, Partitions.NONE, false);
        int home = service.withSettings(ShardSettings.ofShards(2)).shardOf("ann");
        assertThat(placement.shardOf("ann", home, true)).hasValue(service.shardOf("ann"));
        assertThat(placement.shardOf("ann", 1 - home, true)).isEmpty();
        assertThat(placement.shardOf("ann", NONE, true)).isEmpty();
        assertThat(placement.refusal("ann")).contains("cannot be tried out", "name its StateMachine");
    }

    record Id(String text) {
        Id {
            var _ = UUID.fromString(text);
        }
    }

    record Payment(Id tenant, Id account, String currency, String mail, long cents, Locale language)
            implements Command<Long> {
        Payment {
            var _ = Currency.getInstance(currency);
            Objects.checkIndex(mail.indexOf('@'), mail.length());
            Objects.checkIndex(99, cents);
        }
    }

    @Test
    void commandsThatCheckTheirValuesAreTriedOutToo() {
        Function<Payment, String> account = each -> each.account().text();
        ShardedGroup<?> same = service(Payment.class, account, account);
        var byAccount = new EntityPlacement(same, 4, Partitions.NONE, false);
        var byTenant = new EntityPlacement(
                service(Payment.class, account, each -> each.tenant().text()), 4, Partitions.NONE, false);
        for (int n = 0; n < 20; n++) {
            String key = new UUID(7, n).toString();
            assertThat(byAccount.shardOf(key, NONE, true)).hasValue(same.shardOf(key));
            assertThat(byTenant.shardOf(key, NONE, true)).isEmpty();
        }
    }
}
