package io.murmuration.examples.bank.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotedPaymentIdTest {
    private long index;

    @ParameterizedTest
    @CsvSource({
        "p, 0, \"p\", 0, 2",
        "p, 0, \"p\", 1, 1",
        "\"p\", 0, p, 1, 1",
        "\"p\";a, 0, \"p\";a, 1, 1",
        "\"p\";a, 1, p, 1, 1",
        "\"p\", 1, p, 1, 1",
        "p, 1, \"q\", 1, 2"
    })
    void spellingsAreOnePaymentFromVersion1(String first, int firstVersion, String retry, int version, long paid) {
        StateMachine<Ledger> group = Ledger.machine(Ledger.QUOTED_IDS);
        Ledger ledger = apply(group, group.initial(), new BankCommand.Open("a"), 0);
        ledger = apply(group, ledger, new BankCommand.Deposit("a", 1, first), firstVersion);
        ledger = apply(group, ledger, new BankCommand.Deposit("a", 1, retry), version);
        assertThat(ledger.balanceOf("a")).hasValue(paid);

        StateMachine<ShardLedger> sharded =
                ShardLedger.service(1, Ledger.QUOTED_IDS).machine();
        ShardLedger shard = apply(sharded, sharded.initial(), new ShardCommand.Open("a"), 0);
        shard = apply(sharded, shard, new ShardCommand.Deposit("a", 2, "salary"), 0);
        shard = apply(sharded, shard, new ShardCommand.Transfer("a", "b", 1, first), firstVersion);
        shard = apply(sharded, shard, new ShardCommand.Transfer("a", "b", 1, retry), version);
        assertThat(shard.ledger().balanceOf("a")).hasValue(2 - paid);
        assertThat(sharded.answer(shard, new ShardQuery.TransferOf("a", retry))).isNotEqualTo(Optional.empty());
    }

    private <S> S apply(StateMachine<S> machine, S state, Command<?> command, int version) {
        Applied<S, ?> result = machine.apply(
                state, command, new Meta(++index, 1, Instant.EPOCH, Duration.ZERO, new UUID(0, 0), version, 0));
        assertThat(result.reason()).isNull();
        return result.state();
    }
}
