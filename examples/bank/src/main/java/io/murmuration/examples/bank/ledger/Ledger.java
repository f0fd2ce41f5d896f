package io.murmuration.examples.bank.ledger;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.murmuration.examples.bank.ledger.BankCommand.Balance;
import io.murmuration.examples.bank.ledger.BankCommand.Deposit;
import io.murmuration.examples.bank.ledger.BankCommand.Open;
import io.murmuration.examples.bank.ledger.BankCommand.Opened;
import io.murmuration.examples.bank.ledger.BankCommand.Receipt;
import io.murmuration.examples.bank.ledger.BankCommand.Transfer;
import io.murmuration.examples.bank.ledger.BankCommand.TransferReceipt;
import io.murmuration.examples.bank.ledger.BankCommand.Withdraw;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The bank's state: all accounts and the recently decided payments. Immutable. The sum of the balances equals deposits
 * minus withdrawals, no balance is negative, and a payment id is executed once.
 */
public final class Ledger {
    /** The machine version from which the payment ids {@code abc} and {@code "abc"} are one. */
    public static final int QUOTED_IDS = 1;

    private final TreePMap<String, Long> balances;
    private final BigInteger total;
    private final PaymentMemory payments;
    private final long elapsedMillis;

    private Ledger(TreePMap<String, Long> balances, BigInteger total, PaymentMemory payments, long elapsedMillis) {
        this.balances = balances;
        this.total = total;
        this.payments = payments;
        this.elapsedMillis = elapsedMillis;
    }

    /**
     * The bank as a state machine of version 0, which every release can run.
     *
     * @return the machine, from an empty ledger
     */
    public static StateMachine<Ledger> machine() {
        return machine(0);
    }

    /** {@return the bank as a state machine that activates this machine version} */
    public static StateMachine<Ledger> machine(int version) {
        return StateMachine.startingFrom(empty())
                .version(version)
                .on(Open.class, Ledger::open)
                .on(Deposit.class, Ledger::deposit)
                .on(Withdraw.class, Ledger::withdraw)
                .on(Transfer.class, Ledger::transfer)
                .covering(BankCommand.class);
    }

    /**
     * A bank without accounts.
     *
     * @return the initial state
     */
    public static Ledger empty() {
        return new Ledger(TreePMap.empty(), BigInteger.ZERO, PaymentMemory.empty(PaymentMemory.PAYMENTS_MAX), 0);
    }

    Applied<Ledger, Opened> open(Open open, Meta meta) {
        Long balance = balances.get(open.account());
        if (balance != null) {
            return Applied.of(this, new Opened(open.account(), balance, false, meta.index()));
        }
        Ledger next = new Ledger(
                balances.plus(open.account(), 0L),
                total,
                payments,
                meta.elapsed().toMillis());
        return Applied.of(next, new Opened(open.account(), 0, true, meta.index()));
    }

    Applied<Ledger, Receipt> deposit(Deposit deposit, Meta meta) {
        Payment payment = new Payment(deposit.paymentId(), null, deposit.account(), deposit.cents());
        return once(payment, meta, done -> new Receipt(deposit.account(), done.toBalance(), done.index()));
    }

    Applied<Ledger, Receipt> withdraw(Withdraw withdraw, Meta meta) {
        Payment payment = new Payment(withdraw.paymentId(), withdraw.account(), null, withdraw.cents());
        return once(payment, meta, done -> new Receipt(withdraw.account(), done.fromBalance(), done.index()));
    }

    Applied<Ledger, TransferReceipt> transfer(Transfer transfer, Meta meta) {
        Payment payment = new Payment(transfer.paymentId(), transfer.from(), transfer.to(), transfer.cents());
        return once(
                payment,
                meta,
                done -> new TransferReceipt(
                        new Balance(transfer.from(), done.fromBalance()),
                        new Balance(transfer.to(), done.toBalance()),
                        done.index()));
    }

    /** A payment of any kind: without {@code from} a deposit, without {@code to} a withdrawal. */
    record Payment(
            String id, @Nullable String from, @Nullable String to, long cents) {
        /** Under the spelling of its id that is remembered, or else one that every retry looks for. */
        Payment respelled(Meta meta, Predicate<String> remembered) {
            if (meta.version() < QUOTED_IDS) {
                return this;
            }
            List<String> spellings = Keys.spellings(id);
            String withoutParameters = spellings.size() == 3 ? spellings.get(2) : id;
            return new Payment(
                    spellings.stream().filter(remembered).findFirst().orElse(withoutParameters), from, to, cents);
        }

        boolean is(Remembered earlier) {
            return new Payment(earlier.paymentId(), earlier.from(), earlier.to(), earlier.cents()).equals(this);
        }

        Remembered decided(Meta meta, @Nullable Refusal refusal, long fromBalance, long toBalance) {
            return new Remembered(
                    id, from, to, cents, meta.index(), meta.elapsed().toMillis(), refusal, fromBalance, toBalance);
        }
    }

    private <R> Applied<Ledger, R> once(Payment asked, Meta meta, Function<Remembered, R> receipt) {
        Payment payment = asked.respelled(meta, id -> recall(id, meta.elapsed().toMillis()) != null);
        Remembered earlier = recall(payment.id(), meta.elapsed().toMillis());
        if (earlier != null) {
            return repeat(this, payment, earlier, receipt);
        }
        Refusal refusal = refusal(payment);
        Remembered decided = decide(payment, refusal, meta);
        Ledger next = after(decided);
        return refusal == null ? Applied.of(next, receipt.apply(decided)) : Applied.rejected(next, refusal.code());
    }

    /** Answers a payment whose id was used before, without changing the state. */
    static <S, R> Applied<S, R> repeat(S state, Payment payment, Remembered earlier, Function<Remembered, R> receipt) {
        if (!payment.is(earlier)) {
            return Applied.rejected(state, Refusal.IDEMPOTENCY_CONFLICT.code());
        }
        if (earlier.refusal() != null) {
            return Applied.rejected(state, earlier.refusal().again(earlier.index()));
        }
        return Applied.of(state, receipt.apply(earlier));
    }

    private @Nullable Refusal refusal(Payment payment) {
        Long from = payment.from() == null ? null : balances.get(payment.from());
        Long to = payment.to() == null ? null : balances.get(payment.to());
        if ((payment.from() != null && from == null) || (payment.to() != null && to == null)) {
            return Refusal.NO_SUCH_ACCOUNT;
        }
        if (from != null && from < payment.cents()) {
            return Refusal.INSUFFICIENT_FUNDS;
        }
        if (to != null && to > Long.MAX_VALUE - payment.cents()) {
            return Refusal.BALANCE_OVERFLOW;
        }
        return null;
    }

    private Remembered decide(Payment payment, @Nullable Refusal refusal, Meta meta) {
        boolean carriedOut = refusal == null;
        return payment.decided(
                meta,
                refusal,
                carriedOut && payment.from() != null ? balance(payment.from()) - payment.cents() : 0,
                carriedOut && payment.to() != null ? balance(payment.to()) + payment.cents() : 0);
    }

    private Ledger after(Remembered decided) {
        Ledger next = remembering(decided);
        if (decided.refusal() == null && decided.from() != null) {
            next = next.adding(decided.from(), -decided.cents());
        }
        if (decided.refusal() == null && decided.to() != null) {
            next = next.adding(decided.to(), decided.cents());
        }
        return next;
    }

    /** Changes a balance. The caller has checked that it stays in range. */
    Ledger adding(String account, long cents) {
        return new Ledger(
                balances.plus(account, balance(account) + cents),
                total.add(BigInteger.valueOf(cents)),
                payments,
                elapsedMillis);
    }

    Ledger remembering(Remembered decided) {
        return new Ledger(balances, total, payments.with(decided), decided.elapsedMillis());
    }

    @Nullable
    Remembered recall(String paymentId, long nowMillis) {
        return payments.recall(paymentId, nowMillis);
    }

    /** The log index of the oldest remembered payment. */
    long oldestIndex() {
        Remembered oldest = payments.oldest();
        return oldest == null ? 0 : oldest.index();
    }

    long balance(String account) {
        return balances.getOrDefault(account, 0L);
    }

    /**
     * Returns the balance of an account.
     *
     * @param account its id
     * @return the balance in cents, or empty if it is not open
     */
    public OptionalLong balanceOf(String account) {
        Long balance = balances.get(account);
        return balance == null ? OptionalLong.empty() : OptionalLong.of(balance);
    }

    /**
     * Counts the open accounts.
     *
     * @return their number
     */
    public int accounts() {
        return balances.size();
    }

    /**
     * The sum of all balances. It may exceed what a {@code long} holds, though no single balance does.
     *
     * @return in cents
     */
    public BigInteger total() {
        return total;
    }

    /**
     * Returns a page of accounts, sorted by id.
     *
     * @param after the id after which the page begins; empty for the first page
     * @param limit the maximum number of accounts
     * @return the accounts, and where the next page begins
     */
    public Page page(String after, int limit) {
        List<Balance> found = new ArrayList<>(Math.min(limit, balances.size()));
        Map<String, Long> rest = after.isEmpty() ? balances : balances.tailMap(after, false);
        for (Map.Entry<String, Long> entry : rest.entrySet()) {
            if (found.size() == limit) {
                return new Page(found, found.get(limit - 1).account());
            }
            found.add(new Balance(entry.getKey(), entry.getValue()));
        }
        return new Page(found, null);
    }

    /**
     * A page of accounts.
     *
     * @param accounts sorted by id
     * @param next the id after which the next page begins, or null if this is the last page
     */
    public record Page(List<Balance> accounts, @Nullable String next) {
        /** Copies the list. */
        public Page {
            accounts = List.copyOf(accounts);
        }
    }

    /**
     * How far back payment ids are remembered.
     *
     * @return the number of payments and the age of the oldest
     */
    public Window window() {
        Remembered oldest = payments.oldest();
        return new Window(payments.size(), oldest == null ? 0 : elapsedMillis - oldest.elapsedMillis());
    }

    /**
     * How far back payment ids are remembered.
     *
     * @param payments the number of remembered payments
     * @param millis how long before the latest payment the oldest of them was decided, in {@code Meta.elapsed()}
     */
    public record Window(int payments, long millis) {}

    /**
     * The ledger's encoded form, in plain lists and maps.
     *
     * @param balances the balance of each account
     * @param payments the remembered payments, oldest first
     * @param elapsedMillis {@code Meta.elapsed()} of the latest command that changed the state
     */
    record Image(Map<String, Long> balances, List<Remembered> payments, long elapsedMillis) {}

    @JsonValue
    Image image() {
        return new Image(balances, payments.toList(), elapsedMillis);
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Ledger of(Image image) {
        BigInteger sum = BigInteger.ZERO;
        for (long balance : image.balances().values()) {
            sum = sum.add(BigInteger.valueOf(balance));
        }
        return new Ledger(
                TreePMap.from(image.balances()), sum, PaymentMemory.of(image.payments()), image.elapsedMillis());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Ledger that
                && balances.equals(that.balances)
                && payments.equals(that.payments)
                && elapsedMillis == that.elapsedMillis;
    }

    @Override
    public int hashCode() {
        return balances.hashCode();
    }

    @Override
    public String toString() {
        return "Ledger[" + balances.size() + " accounts, " + total + " cents, " + payments.size()
                + " payments remembered]";
    }
}
