package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.shards.Accounts;
import io.murmuration.testkit.sim.shards.Accounts.Balance;
import io.murmuration.testkit.sim.shards.Accounts.Credit;
import io.murmuration.testkit.sim.shards.Accounts.Ledger;
import io.murmuration.testkit.sim.shards.Accounts.Refund;
import io.murmuration.testkit.sim.shards.Accounts.Transfer;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ShardedTestKitTest {
    private final ShardedGroup<Ledger> service = new Accounts(1).service();

    record Ping(String key, String next) implements Command<UUID> {}

    /** Each ping sends one to its {@code next}, and the one for "bad" throws. */
    private static ShardedTestKit<Long> pings() {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .emitting(Ping.class)
                .rejectingOnException()
                .on(Ping.class, (count, ping, meta) -> {
                    if (ping.key().equals("bad")) {
                        throw new IllegalStateException("broken");
                    }
                    return Applied.of(count + 1, meta.id()).emit("ping", new Ping(ping.next(), ping.key()));
                })
                .covering(Ping.class);
        return StateMachineTestKit.of(ShardedGroup.of(
                "pings",
                machine,
                Ping.class,
                Ping::key,
                ShardSettings.ofShards(64).withReplicationFactor(1)));
    }

    @Test
    void deliversWhatAFoldSendsToTheShardOfItsKey() {
        Credit credit = new Credit("closed-bob", "ann", 30);
        ShardedTestKit<Ledger> kit = StateMachineTestKit.of(service)
                .when(new Transfer("ann", "closed-bob", 30), then -> then.thenEmitted(credit))
                .whenDelivered(credit, then -> then.thenRejected("The account is closed."))
                .deliverAll();
        assertThat(kit.answer(new Balance("ann"))).isZero();
        assertThat(kit.pending()).isEmpty();
        assertThat(kit.states().get(service.shardOf("ann")).balances()).containsOnlyKeys("ann");
        assertThat(kit.states())
                .filteredOn(ledger -> !ledger.balances().isEmpty())
                .hasSize(1);
    }

    @Test
    void deliversOnlyWhatWasSentAndInTheOrderOfItsKey() {
        ShardedTestKit<Ledger> kit =
                StateMachineTestKit.of(service).given(new Transfer("ann", "bob", 1), new Transfer("ann", "bob", 2));

        assertThatThrownBy(() -> kit.whenDelivered(new Refund("ann", 1), then -> {}))
                .hasMessageContaining("was not sent");
        assertThatThrownBy(() -> kit.whenDelivered(new Credit("bob", "ann", 2), then -> {}))
                .hasMessageContaining("must wait for an earlier effect");
        assertThat(kit.deliverAll().answer(new Balance("bob"))).isEqualTo(3);
    }

    @Test
    void refusesACommandWithoutAKey() {
        assertThatThrownBy(() -> pings().given(new Ping(null, "b"))).hasMessageContaining("The key of a Ping is null");
        assertThatThrownBy(() -> pings().given(new Ping("a", null))).hasMessageContaining("which has no key");
    }

    @Test
    void failsIfTheTargetsFoldThrows() {
        assertThatThrownBy(() -> pings().given(new Ping("a", "bad")).deliverAll())
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("broken");
    }

    @Test
    void endsAChainThatDoesNotEnd() {
        assertThatThrownBy(() -> pings().given(new Ping("a", "b")).deliverAll())
                .hasMessageContaining("After 200 deliveries");
    }

    @Test
    void givesEachShardIdsOfItsOwn() {
        pings().when(
                        new Ping("a", "c"),
                        first -> pings().when(
                                        new Ping("b", "c"),
                                        second -> assertThat(second.reply()).isNotEqualTo(first.reply())));
    }
}
