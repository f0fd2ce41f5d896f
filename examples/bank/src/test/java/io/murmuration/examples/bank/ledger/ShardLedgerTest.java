package io.murmuration.examples.bank.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Codec;
import io.murmuration.examples.bank.ledger.ShardCommand.Deposit;
import io.murmuration.examples.bank.ledger.ShardCommand.Open;
import io.murmuration.examples.bank.ledger.ShardCommand.Refund;
import io.murmuration.examples.bank.ledger.ShardCommand.Transfer;
import io.murmuration.examples.bank.ledger.ShardCommand.Withdraw;
import io.murmuration.examples.bank.ledger.ShardQuery.BalanceOf;
import io.murmuration.examples.bank.ledger.ShardQuery.Totals;
import io.murmuration.examples.bank.ledger.ShardQuery.TotalsOf;
import io.murmuration.examples.bank.ledger.ShardQuery.TransferOf;
import io.murmuration.examples.bank.ledger.TransferState.Stage;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.ProductionCodec;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the folds of three shards, and delivers the commands that they send when a test says so. */
class ShardLedgerTest {
    private static final long MAX = Long.MAX_VALUE;
    private static final ShardedGroup<ShardLedger> BANK = ShardLedger.service(3);

    private final List<ShardLedger> shards =
            new ArrayList<>(Collections.nCopies(3, BANK.machine().initial()));
    private final List<Command<?>> outbox = new ArrayList<>();
    private long index;
    private Duration elapsed = Duration.ZERO;

    @BeforeEach
    void openAccounts() {
        List.of("a", "b", "c").forEach(account -> apply(new Open(account)));
        apply(new Deposit("a", 100, "salary"));
    }

    @Test
    void aTransferIsPendingUntilThePayeeConfirmsIt() {
        assertThat(apply(new Transfer("a", "b", 30, "p")).reply())
                .isEqualTo(new TransferState(Stage.PENDING, null, "a", "b", 30, 70, 5));
        assertThat(totals()).isEqualTo(totals(70, 30, 1));

        apply(outbox.remove(0));
        assertThat(balance("b")).isEqualTo(30);
        assertThat(totals()).isEqualTo(totals(100, 0, 1));

        apply(outbox.remove(0));
        assertThat(state("a", "p").stage()).isEqualTo(Stage.COMPLETED);
        assertThat(totals()).isEqualTo(totals(100, 0, 0));
        assertThat(outbox).isEmpty();
    }

    @Test
    void aMissingOrFullPayeeCausesARefund() {
        apply(new Deposit("b", MAX - 9, "fill"));
        apply(new Transfer("a", "nobody", 30, "p1"));
        apply(new Transfer("a", "b", 10, "p2"));

        deliver();

        assertThat(state("a", "p1"))
                .isEqualTo(new TransferState(Stage.REFUNDED, Refusal.NO_SUCH_ACCOUNT, "a", "nobody", 30, 70, 6));
        assertThat(state("a", "p2").reason()).isEqualTo(Refusal.BALANCE_OVERFLOW);
        assertThat(balance("a")).isEqualTo(100);
        assertThat(totals().inFlight()).isZero();
    }

    @Test
    void keepsRoomForARefundUntilTheTransferIsAnswered() {
        apply(new Deposit("b", MAX, "fill"));
        apply(new Transfer("b", "nobody", 50, "p1"));
        apply(new Transfer("a", "b", 1, "p2"));

        assertThat(apply(new Deposit("b", 1, "p3")).reason()).isEqualTo("balance-overflow");
        apply(outbox.remove(1));
        deliver();

        assertThat(state("a", "p2").stage()).isEqualTo(Stage.REFUNDED);
        assertThat(balance("b")).isEqualTo(MAX);
        apply(new Transfer("b", "c", 50, "p4"));
        deliver();
        assertThat(apply(new Deposit("b", 50, "p5")).reason()).isNull();
    }

    @Test
    void aRetrySendsNothingAndReportsTheCurrentStage() {
        Transfer transfer = new Transfer("a", "nobody", 30, "p");
        apply(transfer);

        assertThat(apply(transfer).reply().stage()).isEqualTo(Stage.PENDING);
        assertThat(outbox).hasSize(1);
        deliver();
        assertThat(apply(transfer).reply().stage()).isEqualTo(Stage.REFUNDED);
        assertThat(apply(new Transfer("a", "b", 30, "p")).reason()).isEqualTo("idempotency-conflict");
        assertThat(apply(new Withdraw("a", 30, "p")).reason()).isEqualTo("idempotency-conflict");
        assertThat(outbox).isEmpty();
        assertThat(balance("a")).isEqualTo(100);
    }

    @Test
    void aRefusedTransferSendsNothingAndStaysRefused() {
        assertThat(apply(new Transfer("a", "b", 101, "p")).reason()).isEqualTo("insufficient-funds");
        apply(new Deposit("a", 1, "more"));

        assertThat(apply(new Transfer("a", "b", 101, "p")).reason()).startsWith("insufficient-funds");
        assertThat(apply(new Transfer("nobody", "b", 1, "q")).reason()).isEqualTo("no-such-account");
        assertThat(state("a", "p").stage()).isEqualTo(Stage.REFUSED);
        assertThat(query(new TransferOf("a", "salary"))).isEmpty();
        assertThat(outbox).isEmpty();
    }

    @Test
    void neverForgetsAPendingTransfer() {
        Transfer transfer = new Transfer("a", "nobody", 30, "p");
        apply(transfer);
        elapsed = Duration.ofDays(2);
        apply(new Deposit("a", 1, "evicts the others"));

        assertThat(apply(transfer).reply().stage()).isEqualTo(Stage.PENDING);
        deliver();

        assertThat(apply(transfer).reply().stage()).isEqualTo(Stage.REFUNDED);
        assertThat(balance("a")).isEqualTo(101);

        elapsed = Duration.ofDays(4);
        long later = apply(new Transfer("a", "nobody", 1, "q")).reply().index();
        deliver();
        assertThat(shards.get(BANK.shardOf("a")).transfers().refunds()).containsOnlyKeys(later);
    }

    @Test
    void aRetryAfterALateConfirmationPaysNothing() {
        Transfer transfer = new Transfer("a", "b", 30, "p");
        apply(transfer);
        elapsed = Duration.ofHours(23);
        deliver();
        elapsed = Duration.ofHours(25);

        assertThat(apply(transfer).reply().stage()).isEqualTo(Stage.COMPLETED);
        assertThat(balance("a")).isEqualTo(70);
    }

    @Test
    void aRefundWithoutADebitCreatesNoMoney() {
        apply(new Refund("a", "salary", Refusal.NO_SUCH_ACCOUNT));

        assertThat(totals()).isEqualTo(totals(100, 0, 0));
    }

    @Test
    void aSnapshotKeepsPendingAndRefundedTransfers() {
        apply(new Transfer("a", "nobody", 30, "p1"));
        deliver();
        apply(new Transfer("a", "b", 30, "p2"));
        ShardLedger shard = shards.get(BANK.shardOf("a"));
        Codec codec = ProductionCodec.of(BANK.machine());

        assertThat(codec.copy(shard)).isEqualTo(shard);
        assertThat(codec.isImmutable(shard)).isTrue();
    }

    @Test
    void conservesMoneyInAnyOrderOfDelivery() {
        Random random = new Random(7);
        List<String> accounts = List.of("a", "b", "c", "nobody");
        BigInteger expected = BigInteger.valueOf(100);
        for (int step = 0; step < 20_000; step++) {
            int one = random.nextInt(4);
            String account = accounts.get(one);
            long cents = random.nextBoolean() ? 1 + random.nextInt(100) : MAX / (1 + random.nextInt(4));
            int kind = random.nextInt(6);
            if (kind == 0 && apply(new Deposit(account, cents, "p" + step)).reason() == null) {
                expected = expected.add(BigInteger.valueOf(cents));
            } else if (kind == 1
                    && apply(new Withdraw(account, cents, "p" + step)).reason() == null) {
                expected = expected.subtract(BigInteger.valueOf(cents));
            } else if (kind == 2 || kind == 3) {
                apply(new Transfer(account, accounts.get((one + 1 + random.nextInt(3)) % 4), cents, "p" + step));
            } else if (kind > 3 && !outbox.isEmpty()) {
                apply(outbox.remove(random.nextInt(outbox.size())));
            }
            assertThat(sumOfBalances().add(totals().inFlight()))
                    .as("step %d", step)
                    .isEqualTo(expected);
        }
        deliver();

        assertThat(totals()).isEqualTo(new Totals(3, expected, BigInteger.ZERO, 0));
        assertThat(shards)
                .allSatisfy(shard -> assertThat(shard.transfers().reserved()).isEmpty());
        assertThat(shards.stream().flatMap(shard -> shard.transfers().refunds().values().stream()))
                .contains(Refusal.NO_SUCH_ACCOUNT, Refusal.BALANCE_OVERFLOW);
    }

    private BigInteger sumOfBalances() {
        List<Long> balances = Stream.of("a", "b", "c").map(this::balance).toList();
        assertThat(balances).allMatch(balance -> balance >= 0);
        return balances.stream().map(BigInteger::valueOf).reduce(BigInteger.ZERO, BigInteger::add);
    }

    @SuppressWarnings("unchecked") // a command declares the type of its reply
    private <R> Applied<ShardLedger, R> apply(Command<R> command) {
        int shard = BANK.shardOf(command);
        Applied<ShardLedger, R> result = (Applied<ShardLedger, R>)
                BANK.machine().apply(shards.get(shard), command, new Meta(++index, 1, Instant.EPOCH, elapsed));
        shards.set(shard, result.state());
        result.actions().forEach(action -> outbox.add((Command<?>) ((Action.Emit) action).effect()));
        return result;
    }

    private void deliver() {
        while (!outbox.isEmpty()) {
            assertThat(apply(outbox.remove(0)).reason()).isNull();
        }
    }

    @SuppressWarnings("unchecked") // a query declares the type of its reply
    private <R> R query(Query<R> query) {
        return (R) BANK.machine().answer(shards.get(BANK.shardOf(query)), query);
    }

    private long balance(String account) {
        return query(new BalanceOf(account)).orElseThrow();
    }

    private TransferState state(String account, String id) {
        return query(new TransferOf(account, id)).orElseThrow();
    }

    private Totals totals() {
        return shards.stream()
                .map(shard -> (Totals) BANK.machine().answer(shard, new TotalsOf()))
                .reduce(Totals::plus)
                .orElseThrow();
    }

    private static Totals totals(long total, long inFlight, long pending) {
        return new Totals(3, BigInteger.valueOf(total), BigInteger.valueOf(inFlight), pending);
    }
}
