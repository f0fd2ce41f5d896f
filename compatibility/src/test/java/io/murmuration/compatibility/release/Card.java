package io.murmuration.compatibility.release;

import io.murmuration.Delivery;
import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The entity of the released tables. The class and component names are in the stored data: never change them.
 *
 * @param notes one for each command that was applied to this card
 */
record Card(long balance, List<String> notes) {
    static final String GROUP = "cards";
    static final String SERVICE = "Sharded-Cards";
    static final int SHARDS = 2;

    sealed interface Change {
        String card();
    }

    record Book(String card, String note, long amount) implements Change, Command<Receipt>, Rejects<Overdrawn> {}

    /** Sends a {@link Book} to another card, behind a {@link Notice} that holds it back until it is delivered. */
    record Pay(String card, String to, String note, long amount) implements Change, Command<Receipt> {}

    record Remind(String card, String note, Duration delay) implements Change, Command<Void> {}

    record Close(String card) implements Change, Command<Void> {}

    record All() implements Query<Page<Card>> {}

    record Receipt(long index, long balance) {}

    record Overdrawn(long balance) {}

    record Notice(String card, String note) {}

    static Group<Entities<Card>> group(EffectHandler<Notice> handler) {
        return Group.of(GROUP, machine()).handling(Notice.class, handler);
    }

    static ShardedGroup<Entities<Card>> service(int replicas, EffectHandler<Notice> handler) {
        return ShardedGroup.of(
                        SERVICE, machine(), ShardSettings.ofShards(SHARDS).withReplicationFactor(replicas))
                .handling(Notice.class, handler);
    }

    static CompletionStage<?> hold(Notice notice, Delivery delivery) {
        return new CompletableFuture<>();
    }

    static CompletionStage<?> deliver(Notice notice, Delivery delivery) {
        return CompletableFuture.completedFuture(new Book(notice.card, "notice of " + notice.note, 0));
    }

    Card with(String note, long amount) {
        return new Card(
                balance + amount, Stream.concat(notes.stream(), Stream.of(note)).toList());
    }

    private static StateMachine<Entities<Card>> machine() {
        return builder().build(All.class);
    }

    static EntityBuilder<Card> builder() {
        return Entities.startingFrom(new Card(0, List.of()), Change.class, Change::card)
                .on(
                        Book.class,
                        (card, book, meta) -> card.balance + book.amount < 0
                                ? Applied.rejectedWith(card, new Overdrawn(card.balance))
                                : card.book(book.note, book.amount, meta))
                .on(
                        Pay.class,
                        (card, pay, meta) -> card.book(pay.note, -pay.amount, meta)
                                .emit(pay.note, new Notice(pay.card, pay.note))
                                .emit(pay.note, new Book(pay.to, "credit of " + pay.note, pay.amount)))
                .on(
                        Remind.class,
                        (card, remind, meta) -> Applied.of(card)
                                .schedule(remind.note, remind.delay, new Book(remind.card, remind.note, 0)))
                .on(Close.class, (card, close, meta) -> Applied.of(card).delete())
                .paging(All.class, all -> KeyRange.all().limitedTo(1_000), (page, all) -> page)
                .emitting(Notice.class)
                .emitting(Book.class);
    }

    private Applied<Card, Receipt> book(String note, long amount, Meta meta) {
        return Applied.of(with(note, amount), new Receipt(meta.index(), balance + amount));
    }
}
