package io.murmuration.examples.ledger;

import io.murmuration.examples.ledger.Account.Accounts;
import io.murmuration.examples.ledger.Account.Create;
import io.murmuration.examples.ledger.Account.Post;
import io.murmuration.examples.ledger.Account.Release;
import io.murmuration.examples.ledger.Account.ShowAccount;
import io.murmuration.machine.Answer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rows;
import io.murmuration.machine.Table;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;

/**
 * A tenant's books. Its balances add up to zero, so none exceeds the sum of the overdrafts, which fits into a long. A
 * credit therefore cannot overflow, and a refund cannot fail.
 */
public record Tenant(int accounts) {
    public static final String TRANSIT = "_transit"; // payments that await their answer
    public static final String CLEARING = "_clearing"; // what this tenant owes to the others
    static final int ACCOUNTS_MAX = 5_000; // so that one query can read them all

    public sealed interface Change {
        String tenant();
    }

    public record Open(String tenant, String account, long overdraft) implements Change, Command<Void> {
        public Open {
            Valid.names(tenant, account);
            Valid.amount(overdraft, 0);
        }
    }

    public record Leg(String account, long amount) {}

    public record Transfer(String tenant, List<Leg> legs, String memo) implements Change, Command<String> {
        public Transfer {
            Valid.transfer(legs, memo);
        }
    }

    public record Capture(String tenant, String account, String hold, String to) implements Change, Command<Void> {
        public Capture {
            Valid.names(account, to);
        }
    }

    public record Pay(String tenant, String account, String toTenant, String to, long amount)
            implements Change, Command<String> {
        public Pay {
            Valid.names(account, toTenant, to);
            Valid.amount(amount, 1);
        }
    }

    /** Sends a payment's request again, unless it has ended. */
    public record Resend(String tenant, String payment) implements Change, Command<Void> {}

    /** Replies whether the payee has the money. */
    record Receive(String tenant, String to, long amount, String id, String payer)
            implements Change, Command<Boolean> {}

    public record ShowPayment(String tenant, String payment) implements Query<Optional<Payment>> {}

    public record TrialBalance(String tenant) implements Query<Total> {}

    public enum Status {
        PENDING,
        SETTLED,
        REFUNDED,
        UNKNOWN
    }

    public record Payment(String id, String account, String toTenant, String to, long amount, Status status) {
        boolean hasEnded() {
            return status == Status.SETTLED || status == Status.REFUNDED;
        }

        Payment with(Status next) {
            return new Payment(id, account, toTenant, to, amount, next);
        }
    }

    public record Total(int accounts, long sum) {}

    /** The event of each change to balances. Its log index tells whether a restore keeps it. */
    public record Booked(String id, long index, List<Leg> legs, String memo, Optional<String> caller) {}

    private static final Table<Payment> PAYMENTS = Table.of("payments", Payment.class);
    private static final Table<Boolean> RECEIVED = Table.of("received", Boolean.class);

    static EntityBuilder<Tenant> kind(Rows.Fold<Tenant, Transfer, String> transfer) {
        return Entities.startingFrom(new Tenant(0), Change.class, Change::tenant)
                .table(PAYMENTS)
                .table(RECEIVED)
                .calling(Create.class, Post.class, Release.class, ShowAccount.class, Accounts.class)
                .onRows(Open.class, Tenant::open)
                .onRows(Transfer.class, transfer)
                .onRows(Capture.class, Tenant::capture)
                .onRows(Pay.class, Tenant::pay)
                .onRows(Resend.class, Tenant::resend)
                .onRows(Receive.class, Tenant::receive)
                .onAnswer(Receive.class, Tenant::answered)
                .answeringRows(ShowPayment.class, ShowPayment::tenant, (it, rows, q) -> rows.find(PAYMENTS, q.payment))
                .answeringRows(TrialBalance.class, TrialBalance::tenant, Tenant::trialBalance);
    }

    private Applied<Tenant, Void> open(Rows rows, Open open, Meta meta) {
        if (accounts >= ACCOUNTS_MAX) {
            return Applied.rejected(this, "A tenant may open " + ACCOUNTS_MAX + " accounts.");
        } else if (accounts == 0) {
            rows.call(new Create(open.tenant, TRANSIT, 0));
            rows.call(new Create(open.tenant, CLEARING, Long.MAX_VALUE / 4));
        }
        rows.call(new Create(open.tenant, open.account, open.overdraft));
        return Applied.of(new Tenant(accounts + 1));
    }

    public Applied<Tenant, String> transfer(Rows rows, Transfer transfer, Meta meta) {
        String id = meta.id().toString();
        return Applied.of(this, id).publish(book(rows, meta, transfer.tenant, id, transfer.legs, transfer.memo));
    }

    /** If an account rejects its leg, the whole command is rejected with that reason, and nothing changes. */
    private static Booked book(Rows rows, Meta meta, String tenant, String id, List<Leg> legs, String memo) {
        legs.forEach(leg -> rows.call(new Post(tenant, leg.account, leg.amount, id, memo)));
        return new Booked(id, meta.index(), legs, memo, meta.caller());
    }

    private static List<Leg> move(long amount, String from, String to) {
        return List.of(new Leg(from, -amount), new Leg(to, amount));
    }

    private Applied<Tenant, Void> capture(Rows rows, Capture capture, Meta meta) {
        Long held = rows.call(new Release(capture.tenant, capture.account, capture.hold))
                .reply();
        List<Leg> legs = held == null ? List.of() : move(held, capture.account, capture.to); // null if rejected
        return Applied.of(this).publish(book(rows, meta, capture.tenant, capture.hold, legs, "Captured hold"));
    }

    private Applied<Tenant, String> pay(Rows rows, Pay pay, Meta meta) {
        String id = meta.id().toString();
        rows.put(PAYMENTS, id, new Payment(id, pay.account, pay.toTenant, pay.to, pay.amount, Status.PENDING));
        List<Leg> legs = move(pay.amount, pay.account, TRANSIT);
        return Applied.of(this, id)
                .publish(book(rows, meta, pay.tenant, id, legs, "Payment to " + pay.toTenant + "/" + pay.to))
                .request(id, new Receive(pay.toTenant, pay.to, pay.amount, id, pay.tenant));
    }

    Applied<Tenant, Void> resend(Rows rows, Resend resend, Meta meta) {
        Payment payment = rows.find(PAYMENTS, resend.payment).orElse(null);
        if (payment == null) {
            return Applied.rejected(this, "This tenant has no such payment.");
        }
        Receive again = new Receive(payment.toTenant, payment.to, payment.amount, payment.id, resend.tenant);
        return payment.hasEnded() ? Applied.of(this) : Applied.of(this).request(payment.id, again);
    }

    /** Records a refusal too, or else a late copy of the request could pay out what was refunded. */
    private Applied<Tenant, Boolean> receive(Rows rows, Receive sent, Meta meta) {
        Optional<Boolean> decided = rows.find(RECEIVED, sent.id);
        if (decided.isPresent()) {
            return Applied.of(this, decided.get());
        }
        List<Leg> legs = move(sent.amount, CLEARING, sent.to);
        boolean paid = legs.stream()
                .allMatch(leg ->
                        rows.query(new ShowAccount(sent.tenant, leg.account)).covers(-leg.amount));
        rows.put(RECEIVED, sent.id, paid);
        var result = Applied.of(this, paid);
        return paid
                ? result.publish(book(rows, meta, sent.tenant, sent.id, legs, "Payment from " + sent.payer))
                : result;
    }

    Applied<Tenant, Void> answered(Rows rows, Receive sent, Answer<Boolean> answer, Meta meta) {
        Payment payment = rows.find(PAYMENTS, sent.id).orElseThrow();
        Boolean paid = answer.reply();
        if (payment.hasEnded()) {
            return Applied.of(this);
        } else if (paid == null) { // it may have arrived, so a refund could create money
            rows.put(PAYMENTS, sent.id, payment.with(Status.UNKNOWN));
            return Applied.of(this);
        }
        rows.put(PAYMENTS, sent.id, payment.with(paid ? Status.SETTLED : Status.REFUNDED));
        List<Leg> legs = move(sent.amount, TRANSIT, paid ? CLEARING : payment.account);
        return Applied.of(this).publish(book(rows, meta, sent.payer, sent.id, legs, paid ? "Settlement" : "Refund"));
    }

    /** All pages belong to one query, so no transfer comes between them. */
    private Total trialBalance(Rows rows, TrialBalance query) {
        var balances = new LongSummaryStatistics();
        Optional<String> next = Optional.empty();
        do {
            Page<Account> page = rows.query(new Accounts(query.tenant, next));
            page.entries().forEach(entry -> balances.accept(entry.entity().balance()));
            next = page.next();
        } while (next.isPresent());
        return new Total((int) balances.getCount(), balances.getSum());
    }
}
