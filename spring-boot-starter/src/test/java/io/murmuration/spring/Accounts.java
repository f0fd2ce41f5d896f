package io.murmuration.spring;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;

/** A state machine with a key, a query and a rejection, which counts the deposits to all accounts. */
record Accounts(long total) {
    sealed interface Change extends Command<Long> {
        String account();
    }

    record Deposit(String account, long amount) implements Change {}

    sealed interface Question {}

    record Total(String account) implements Question, Query<Long> {}

    static StateMachine<Accounts> machine() {
        return StateMachine.startingFrom(new Accounts(0))
                .on(Deposit.class, (accounts, deposit, meta) -> accounts.add(deposit))
                .answering(Total.class, (accounts, asked) -> accounts.total())
                .covering(Change.class, Question.class);
    }

    static ShardedGroup<Accounts> sharded(String name, int replicas) {
        return ShardedGroup.of(name, machine(), Change.class, Change::account, new ShardSettings(2, replicas))
                .routing(Total.class, Total::account);
    }

    private Applied<Accounts, Long> add(Deposit deposit) {
        return deposit.amount() < 0
                ? Applied.rejected(this, "Nothing to deposit for " + deposit.account())
                : Applied.of(new Accounts(total + deposit.amount()), total + deposit.amount());
    }
}
