package io.murmuration.examples.bank.ledger;

import io.murmuration.DeliverySettings;
import io.murmuration.examples.bank.ledger.BankCommand.Receipt;
import io.murmuration.examples.bank.ledger.Ledger.Payment;
import io.murmuration.examples.bank.ledger.ShardCommand.Confirm;
import io.murmuration.examples.bank.ledger.ShardCommand.Credit;
import io.murmuration.examples.bank.ledger.ShardCommand.Deposit;
import io.murmuration.examples.bank.ledger.ShardCommand.Open;
import io.murmuration.examples.bank.ledger.ShardCommand.Opened;
import io.murmuration.examples.bank.ledger.ShardCommand.Refund;
import io.murmuration.examples.bank.ledger.ShardCommand.Transfer;
import io.murmuration.examples.bank.ledger.ShardCommand.Withdraw;
import io.murmuration.examples.bank.ledger.ShardQuery.BalanceOf;
import io.murmuration.examples.bank.ledger.ShardQuery.PageOf;
import io.murmuration.examples.bank.ledger.ShardQuery.Totals;
import io.murmuration.examples.bank.ledger.ShardQuery.TotalsOf;
import io.murmuration.examples.bank.ledger.ShardQuery.TransferOf;
import io.murmuration.examples.bank.ledger.TransferState.Stage;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state of one shard of the sharded bank. Immutable. A transfer takes three commands:
 *
 * <pre>
 * payer's shard                        payee's shard
 * Transfer: debit     --- Credit --->  credit, unless the account is missing or full
 * mark as completed   &lt;-- Confirm ---
 * or credit it back   &lt;-- Refund ----
 * </pre>
 *
 * <p>Murmuration applies each sent command exactly once, so only callers' payments need deduplication. Commands with
 * the same effect key are delivered one at a time, so the key has the payment id and not the account.
 *
 * @param ledger the shard's accounts, and the payments that callers sent to them
 * @param transfers the progress of the transfers
 */
public record ShardLedger(Ledger ledger, Transfers transfers) {
    /** The number of replicas of each shard. */
    public static final int REPLICAS = 3;

    /**
     * The bank as a sharded service, keyed by account.
     *
     * @param shards the number of shards
     * @return the definition
     */
    public static ShardedGroup<ShardLedger> service(int shards) {
        return service(shards, 0);
    }

    /** {@return the sharded bank, which activates this machine version} */
    public static ShardedGroup<ShardLedger> service(int shards, int version) {
        return ShardedGroup.of(
                        "bank",
                        machine(version),
                        ShardCommand.class,
                        ShardCommand::account,
                        ShardSettings.ofShards(shards).withReplicationFactor(REPLICAS))
                .routing(ShardQuery.OfAccount.class, ShardQuery.OfAccount::account)
                // With the default, a transfer could wait for 30 s after its payee's shard is back.
                .delivering(DeliverySettings.DEFAULT.withBackoff(Duration.ofMillis(100), Duration.ofSeconds(3)));
    }

    /** {@return the state machine of one shard} */
    public static StateMachine<ShardLedger> machine() {
        return machine(0);
    }

    private static StateMachine<ShardLedger> machine(int version) {
        return StateMachine.startingFrom(new ShardLedger(Ledger.empty(), Transfers.NONE))
                .version(version)
                .emitting(ShardCommand.Sent.class)
                .on(Open.class, ShardLedger::open)
                .on(Deposit.class, ShardLedger::deposit)
                .on(Withdraw.class, ShardLedger::withdraw)
                .on(Transfer.class, ShardLedger::transfer)
                .on(Credit.class, ShardLedger::credit)
                .on(Confirm.class, ShardLedger::confirm)
                .on(Refund.class, ShardLedger::refund)
                .answering(BalanceOf.class, (shard, query) -> shard.ledger.balanceOf(query.account()))
                .answering(TransferOf.class, ShardLedger::transferOf)
                .answering(PageOf.class, (shard, page) -> shard.ledger.page(page.after(), page.limit()))
                .answering(TotalsOf.class, (shard, query) -> shard.totals())
                .covering(ShardCommand.class, ShardQuery.class);
    }

    private Applied<ShardLedger, Opened> open(Open open, Meta meta) {
        Applied<Ledger, BankCommand.Opened> result = ledger.open(new BankCommand.Open(open.account()), meta);
        BankCommand.Opened opened = Objects.requireNonNull(result.reply());
        return Applied.of(
                new ShardLedger(result.state(), transfers),
                new Opened(opened.balance(), opened.created(), meta.group()));
    }

    private Applied<ShardLedger, Receipt> deposit(Deposit deposit, Meta meta) {
        Payment payment = new Payment(deposit.paymentId(), null, deposit.account(), deposit.cents());
        return once(payment, meta, (shard, done) -> new Receipt(deposit.account(), done.toBalance(), done.index()));
    }

    private Applied<ShardLedger, Receipt> withdraw(Withdraw withdraw, Meta meta) {
        Payment payment = new Payment(withdraw.paymentId(), withdraw.account(), null, withdraw.cents());
        return once(payment, meta, (shard, done) -> new Receipt(withdraw.account(), done.fromBalance(), done.index()));
    }

    private Applied<ShardLedger, TransferState> transfer(Transfer transfer, Meta meta) {
        Payment payment = new Payment(transfer.paymentId(), transfer.account(), transfer.payee(), transfer.cents());
        return once(payment, meta, ShardLedger::stateOf);
    }

    /** Books the side of a caller's payment that is on this shard. A retry only repeats the outcome. */
    private <R> Applied<ShardLedger, R> once(Payment asked, Meta meta, BiFunction<ShardLedger, Remembered, R> reply) {
        Payment payment = asked.respelled(meta, id -> recall(id, meta.elapsed().toMillis()) != null);
        Remembered earlier = recall(payment.id(), meta.elapsed().toMillis());
        if (earlier != null) {
            return Ledger.repeat(this, payment, earlier, done -> reply.apply(this, done));
        }
        String account = payment.from() != null ? payment.from() : Objects.requireNonNull(payment.to());
        long change = payment.from() != null ? -payment.cents() : payment.cents();
        Refusal refusal = refusal(account, change);
        if (refusal != null) {
            Ledger next = ledger.remembering(payment.decided(meta, refusal, 0, 0));
            return Applied.rejected(new ShardLedger(next, transfers), refusal.code());
        }
        long balance = ledger.balance(account) + change;
        Remembered done = payment.decided(meta, null, change < 0 ? balance : 0, change > 0 ? balance : 0);
        Ledger booked = ledger.adding(account, change).remembering(done);
        if (payment.from() == null || payment.to() == null) {
            ShardLedger next = new ShardLedger(booked, transfers);
            return Applied.of(next, reply.apply(next, done));
        }
        ShardLedger next = new ShardLedger(booked, transfers.debited(account, done));
        return Applied.of(next, reply.apply(next, done))
                .emit("credit " + payment.id(), new Credit(payment.to(), account, payment.cents(), payment.id()));
    }

    private Applied<ShardLedger, Void> credit(Credit credit, Meta meta) {
        String id = credit.paymentId();
        Refusal refusal = refusal(credit.account(), credit.cents());
        if (refusal != null) {
            return Applied.of(this).emit("answer " + id, new Refund(credit.payer(), id, refusal));
        }
        ShardLedger next =
                new ShardLedger(ledger.adding(credit.account(), credit.cents()), transfers.credited(credit.cents()));
        return Applied.of(next).emit("answer " + id, new Confirm(credit.payer(), id));
    }

    private Applied<ShardLedger, Void> confirm(Confirm confirm, Meta meta) {
        Remembered debit = pendingDebit(confirm.account(), confirm.paymentId());
        return Applied.of(debit == null ? this : answered(confirm.account(), debit, meta));
    }

    /** Cannot be refused: accounts are never closed, and {@link #refusal} has kept room for the money. */
    private Applied<ShardLedger, Void> refund(Refund refund, Meta meta) {
        Remembered debit = pendingDebit(refund.account(), refund.paymentId());
        if (debit == null) {
            return Applied.of(this);
        }
        ShardLedger next = answered(refund.account(), debit, meta);
        Remembered kept = Objects.requireNonNull(next.recall(debit.paymentId(), 0));
        return Applied.of(new ShardLedger(
                next.ledger.adding(refund.account(), debit.cents()),
                next.transfers.refunded(kept, refund.reason(), next.ledger.oldestIndex())));
    }

    /** Remembers a long-pending transfer again, because its caller may still be retrying to learn the outcome. */
    private ShardLedger answered(String payer, Remembered debit, Meta meta) {
        long soon = meta.elapsed().toMillis() + PaymentMemory.AGE_MAX_MILLIS / 2;
        Payment payment = new Payment(debit.paymentId(), payer, debit.to(), debit.cents());
        Ledger next = ledger.recall(debit.paymentId(), soon) != null
                ? ledger
                : ledger.remembering(payment.decided(meta, null, debit.fromBalance(), 0));
        return new ShardLedger(next, transfers.answered(payer, debit));
    }

    /** An answer finds no debit only if this shard has lost it, in a recovery from a lost majority. */
    private @Nullable Remembered pendingDebit(String payer, String paymentId) {
        Remembered debit = transfers.pending().get(paymentId);
        return debit != null && payer.equals(debit.from()) ? debit : null;
    }

    private @Nullable Refusal refusal(String account, long change) {
        OptionalLong balance = ledger.balanceOf(account);
        if (balance.isEmpty()) {
            return Refusal.NO_SUCH_ACCOUNT;
        }
        if (balance.getAsLong() < -change) {
            return Refusal.INSUFFICIENT_FUNDS;
        }
        long room = Long.MAX_VALUE - balance.getAsLong() - transfers.reservedBy(account);
        return change > room ? Refusal.BALANCE_OVERFLOW : null;
    }

    private @Nullable Remembered recall(String paymentId, long elapsedMillis) {
        Remembered pending = transfers.pending().get(paymentId);
        return pending != null ? pending : ledger.recall(paymentId, elapsedMillis);
    }

    private Optional<TransferState> transferOf(TransferOf query) {
        // A query has no clock, so it finds a payment until that is evicted.
        return Keys.spellings(query.paymentId()).stream()
                .map(id -> recall(id, 0))
                .filter(Objects::nonNull)
                .filter(payment -> query.account().equals(payment.from()) && payment.to() != null)
                .findFirst()
                .map(this::stateOf);
    }

    private TransferState stateOf(Remembered debit) {
        Refusal refund = transfers.refunds().get(debit.index());
        Stage stage;
        if (debit.refusal() != null) {
            stage = Stage.REFUSED;
        } else if (transfers.pending().containsKey(debit.paymentId())) {
            stage = Stage.PENDING;
        } else {
            stage = refund == null ? Stage.COMPLETED : Stage.REFUNDED;
        }
        return new TransferState(
                stage,
                refund == null ? debit.refusal() : refund,
                Objects.requireNonNull(debit.from()),
                Objects.requireNonNull(debit.to()),
                debit.cents(),
                debit.fromBalance(),
                debit.index());
    }

    private Totals totals() {
        return new Totals(
                ledger.accounts(),
                ledger.total(),
                transfers.inFlight(),
                transfers.pending().size());
    }
}
