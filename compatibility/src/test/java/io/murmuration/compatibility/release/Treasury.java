package io.murmuration.compatibility.release;

import io.murmuration.EffectHandler;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Index;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The machine of the released logged results, partitions, atomic commands and callers: tenants have wallets. Its names
 * are in the stored data, so never change them.
 */
final class Treasury {
    static final String SERVICE = "treasury";
    static final int SHARDS = 2;

    /** Begins the note of a booking whose fold throws in {@link #faulty}. */
    static final String FRAGILE = "fragile";

    private static final Table<String> BOOKINGS = Table.of("bookings", String.class);
    private static final Index<String, String> BY_NOTE =
            BOOKINGS.index("note", note -> note).perPartition();

    /** Long terms make the leader log each change as a delta. */
    record Wallet(long balance, String terms, List<String> notes) {
        Wallet with(String note, long amount) {
            List<String> all = new ArrayList<>(notes);
            all.add(note);
            return new Wallet(balance + amount, terms, all);
        }
    }

    sealed interface Change {
        String wallet();
    }

    record Open(String wallet, String terms) implements Change, Command<Void> {}

    /** Replies with the new balance. The stored note ends with any caller. */
    record Book(String wallet, String note, long amount) implements Change, Command<Long> {}

    /** Debits the wallet, and calls the credit. */
    record Transfer(String wallet, Book credit) implements Change, Command<Void> {}

    /** Books with a timer that is due at once. */
    record Schedule(String wallet, Book book) implements Change, Command<Void> {}

    /** Books with the result of an effect. Any further bookings are sent commands, which wait behind that effect. */
    record Charge(String wallet, Book book, List<Book> further) implements Change, Command<Void> {}

    record Invoice(Book book) {}

    record Wallets(String tenant) implements Query<Page<Wallet>> {}

    record Notes(String tenant) implements Query<RowPage<String>> {}

    private Treasury() {}

    static ShardedGroup<Entities<Wallet>> service() {
        return service(machine(false), (invoice, delivery) -> CompletableFuture.completedFuture(invoice.book));
    }

    /** Delivers only the invoices whose results it then fails to fold, so that all deferred work stays undone. */
    static ShardedGroup<Entities<Wallet>> faulty() {
        return service(
                machine(true),
                (invoice, delivery) -> invoice.book.note.startsWith(FRAGILE)
                        ? CompletableFuture.completedFuture(invoice.book)
                        : new CompletableFuture<>());
    }

    /** A release that the stored schema must refuse. */
    static StateMachine<Entities<Wallet>> withoutTable() {
        return Entities.startingFrom(new Wallet(0, "", List.of()), Open.class, Open::wallet)
                .partitionedAt('/')
                .on(Open.class, (wallet, open, meta) -> Applied.of(wallet))
                .build();
    }

    private static ShardedGroup<Entities<Wallet>> service(
            StateMachine<Entities<Wallet>> machine, EffectHandler<Invoice> handler) {
        return ShardedGroup.of(SERVICE, machine, ShardSettings.ofShards(SHARDS)).handling(Invoice.class, handler);
    }

    private static StateMachine<Entities<Wallet>> machine(boolean faulty) {
        return Entities.startingFrom(new Wallet(0, "", List.of()), Change.class, Change::wallet)
                .partitionedAt('/')
                .calling(Book.class)
                .table(BOOKINGS)
                .index(BY_NOTE)
                .on(Open.class, (wallet, open, meta) -> Applied.of(new Wallet(0, open.terms, List.of())))
                .onRows(Book.class, (wallet, rows, book, meta) -> {
                    if (faulty && book.note.startsWith(FRAGILE)) {
                        throw new IllegalStateException("This release cannot book it.");
                    }
                    Wallet next = book(wallet, rows, book.note, book.amount, meta);
                    return Applied.of(next, next.balance);
                })
                .onRows(Transfer.class, Treasury::transfer)
                .on(
                        Schedule.class,
                        (wallet, schedule, meta) ->
                                Applied.of(wallet).schedule(schedule.book.note, Duration.ZERO, schedule.book))
                .on(Charge.class, Treasury::charge)
                .paging(Wallets.class, query -> KeyRange.withPrefix(query.tenant + "/"), (page, query) -> page)
                .pagingRows(Notes.class, query -> BY_NOTE.all().in(query.tenant), (page, query) -> page)
                .emitting(Invoice.class)
                .emitting(Book.class)
                .build();
    }

    private static Wallet book(Wallet wallet, Rows rows, String note, long amount, Meta meta) {
        String signed = note + meta.caller().map(caller -> " by " + caller).orElse("");
        rows.put(BOOKINGS, Integer.toString(wallet.notes.size()), signed);
        return wallet.with(signed, amount);
    }

    private static Applied<Wallet, Void> transfer(Wallet wallet, Rows rows, Transfer transfer, Meta meta) {
        Book credit = transfer.credit;
        rows.call(credit);
        return wallet.balance < credit.amount
                ? Applied.rejected(wallet, "The wallet lacks the amount.")
                : Applied.of(book(wallet, rows, "debit of " + credit.note, -credit.amount, meta));
    }

    private static Applied<Wallet, Void> charge(Wallet wallet, Charge charge, Meta meta) {
        Applied<Wallet, Void> result = Applied.of(wallet).emit(charge.book.note, new Invoice(charge.book));
        for (Book book : charge.further) {
            result = result.emit(charge.book.note, book);
        }
        return result;
    }
}
