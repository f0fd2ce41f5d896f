package io.murmuration.compatibility.release;

import io.murmuration.Delivery;
import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.pcollections.TreePMap;

/**
 * The state machine of the released data with timers, effects and idempotency keys, as one group or as a sharded
 * service. The class and component names are in the stored data: never change them or what a fold returns.
 */
record Accounts(TreePMap<String, Long> balances, List<Event> history) {
    static final String SERVICE = "purses";
    static final int SHARDS = 3;
    static final String TIMERS = "timers";

    /**
     * What a fold did.
     *
     * @param queue names the events whose order is guaranteed, such as those of one effect key
     * @param meta everything that the fold knew about its entry
     */
    record Event(String queue, String note, String meta) {}

    sealed interface Change {
        String account();
    }

    /** Adds to a balance. An overdraft is rejected with a value, and an amount of 0 by an exception. */
    record Book(String account, long amount) implements Change, Command<Receipt>, Rejects<Shortfall> {}

    record Receipt(UUID id, long balance) {}

    record Shortfall(long missing) {}

    /** Sets a timer, and replies with its due time. */
    record Remind(String account, String name, Duration delay) implements Change, Command<Long> {}

    record Forget(String account, String name) implements Change, Command<Void> {}

    record Ring(String account, String name, long due) implements Change, Command<Void> {}

    /** Emits the letter. */
    record Mail(String account, Letter letter) implements Change, Command<Void> {}

    record Letter(String account, String queue, String text) {}

    /** The result of a letter's delivery. */
    record Signed(String account, Letter letter) implements Change, Command<Void> {}

    /** Debits the account, and sends the credit to the shard of its payee. */
    record Send(String account, Credit credit) implements Change, Command<Void> {}

    record Credit(String account, String queue, long amount) implements Change, Command<Void> {}

    record Upgrade(String account, int from, int to) implements Change, Command<Void> {}

    record Read() implements Query<Accounts> {}

    static Group<Accounts> group(String name, int version, EffectHandler<Letter> post) {
        return Group.of(name, folds(version, credit -> false).covering(Change.class, Read.class))
                .handling(Letter.class, post);
    }

    /** A credit that is {@code refused} makes its fold throw, so it stays in its sender's backlog. */
    static ShardedGroup<Accounts> service(
            EffectHandler<Letter> post, Predicate<Credit> refused, StateMachine.Observer observer) {
        StateMachine<Accounts> machine = folds(1, refused)
                .emitting(Credit.class)
                .covering(Change.class, Read.class)
                .observed(observer);
        return ShardedGroup.of(SERVICE, machine, Change.class, Change::account, new ShardSettings(SHARDS, 2))
                .handling(Letter.class, post);
    }

    /** Completes a letter's delivery. */
    static CompletionStage<?> sign(Letter letter, Delivery delivery) {
        return CompletableFuture.completedFuture(new Signed(letter.account, letter));
    }

    private static StateMachine.Builder<Accounts> folds(int version, Predicate<Credit> refused) {
        return StateMachine.startingFrom(new Accounts(TreePMap.empty(), List.of()))
                .rejectingOnException()
                .retainingKeys(Duration.ofDays(1L + version), 1 << 20)
                .version(version, (from, to) -> new Upgrade("", from, to))
                .emitting(Letter.class)
                .on(Book.class, Accounts::book)
                .on(Remind.class, (state, remind, meta) -> {
                    long due = meta.elapsed().plus(remind.delay).toMillis();
                    return Applied.of(state, due)
                            .schedule(remind.name, remind.delay, new Ring(remind.account, remind.name, due));
                })
                .on(Forget.class, (state, forget, meta) -> Applied.of(state).cancel(forget.name))
                .on(Ring.class, (state, ring, meta) -> {
                    boolean early = meta.elapsed().toMillis() < ring.due;
                    return Applied.of(state.log(TIMERS, ring.name + (early ? " too early" : ""), meta));
                })
                .on(Mail.class, (state, mail, meta) -> Applied.of(state).emit(mail.letter.queue, mail.letter))
                .on(
                        Signed.class,
                        (state, signed, meta) -> Applied.of(state.log(signed.letter.queue, signed.letter.text, meta)))
                .on(
                        Send.class,
                        (state, send, meta) -> Applied.of(state.plus(send.account, -send.credit.amount))
                                .emit(send.credit.queue, send.credit))
                .on(Credit.class, (state, credit, meta) -> {
                    if (refused.test(credit)) {
                        throw new IllegalStateException("refused");
                    }
                    return Applied.of(
                            state.plus(credit.account, credit.amount).log(credit.queue, "" + credit.amount, meta));
                })
                .on(
                        Upgrade.class,
                        (state, upgrade, meta) ->
                                Applied.of(state.log("upgrades", upgrade.from + " to " + upgrade.to, meta)))
                .answering(Read.class, (state, read) -> state);
    }

    private Applied<Accounts, Receipt> book(Book book, Meta meta) {
        if (book.amount == 0) {
            throw new IllegalArgumentException("no amount");
        }
        long balance = balances.getOrDefault(book.account, 0L) + book.amount;
        Accounts logged = log("bookings", book.account + " " + book.amount, meta);
        return balance < 0
                ? Applied.rejectedWith(logged, new Shortfall(-balance))
                : Applied.of(logged.plus(book.account, book.amount), new Receipt(meta.id(), balance));
    }

    private Accounts plus(String account, long amount) {
        return new Accounts(balances.plus(account, balances.getOrDefault(account, 0L) + amount), history);
    }

    private Accounts log(String queue, String note, Meta meta) {
        List<Event> events = new ArrayList<>(history);
        events.add(new Event(
                queue,
                note,
                meta.index() + "@" + meta.term() + " " + meta.time() + " " + meta.elapsed() + " " + meta.id() + " v"
                        + meta.version()));
        return new Accounts(balances, List.copyOf(events));
    }
}
