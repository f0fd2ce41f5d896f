package io.murmuration.rocksdb;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.Optional;

/** The entity of these tests. */
record Account(long balance, String note) {
    sealed interface Change {
        String account();
    }

    record Deposit(String account, long amount, String note) implements Change, Command<Long> {}

    record Transfer(String account, String to, long amount) implements Change, Command<Void> {}

    record CloseLater(String account, Duration delay) implements Change, Command<Void> {}

    record Close(String account) implements Change, Command<Void> {}

    sealed interface Question {}

    record Balance(String account) implements Question, Query<Long> {}

    record Accounts(Optional<String> next) implements Question, Query<Page<Account>> {}

    static StateMachine<Entities<Account>> machine() {
        return Entities.startingFrom(new Account(0, ""), Change.class, Change::account)
                .on(Deposit.class, (account, deposit, meta) -> {
                    long balance = Math.addExact(account.balance, deposit.amount());
                    return Applied.of(new Account(balance, deposit.note()), balance);
                })
                .on(
                        Transfer.class,
                        (account, transfer, meta) -> Applied.of(
                                        new Account(account.balance - transfer.amount(), account.note))
                                .emit(transfer.to(), new Deposit(transfer.to(), transfer.amount(), "")))
                .on(
                        CloseLater.class,
                        (account, close, meta) ->
                                Applied.of(account).schedule("close", close.delay(), new Close(close.account())))
                .on(Close.class, (account, close, meta) -> Applied.of(account).delete())
                .answering(Balance.class, Balance::account, (account, query) -> account.balance)
                .paging(
                        Accounts.class,
                        query -> KeyRange.all().limitedTo(1_000).continuingAt(query.next()),
                        (page, query) -> page)
                .emitting(Deposit.class)
                .rejectingOnException()
                .build(Question.class);
    }
}
