package io.murmuration.core.apply;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Fold;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.io.Serializable;
import java.util.Set;

/** Releases of a small state machine, which differ in their fold. */
final class Payments {
    record Account(long balance) implements Serializable {}

    sealed interface Change extends Serializable {}

    record Pay(long amount) implements Change, Command<Receipt>, Rejects<Refusal> {}

    record Audit() implements Change, Command<Void> {}

    sealed interface Receipt extends Serializable {}

    record Paid(long amount, Set<String> tags) implements Receipt {}

    record Queued(long amount, Set<String> tags) implements Receipt {}

    record Refusal(String text) {}

    sealed interface Notice {}

    record Mail(long amount) implements Notice {}

    record Letter(long amount) implements Notice {}

    static final Paid PAID = new Paid(0, Set.of());
    static final Fold<Account, Pay, Receipt> PAYING =
            (account, pay, meta) -> Applied.of(new Account(account.balance() - pay.amount()), PAID);
    static final Fold<Account, Pay, Receipt> LIMITED = (account, pay, meta) ->
            pay.amount() > 20 ? Applied.rejected(account, "Too much.") : PAYING.apply(account, pay, meta);

    static StateMachine<Account> plain(Fold<Account, Pay, Receipt> fold) {
        return plain(new Account(100), fold);
    }

    static <S> StateMachine<S> plain(S initial, Fold<S, Pay, Receipt> fold) {
        return StateMachine.startingFrom(initial)
                .emitting(Notice.class)
                .on(Pay.class, fold)
                .covering(Pay.class);
    }

    static <E> StateMachine<Entities<E>> entities(E initial, Fold<E, Pay, Receipt> fold) {
        return Entities.startingFrom(initial, Pay.class, pay -> "alice")
                .on(Pay.class, fold)
                .build();
    }

    private Payments() {}
}
