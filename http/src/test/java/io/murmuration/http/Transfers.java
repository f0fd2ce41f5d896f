package io.murmuration.http;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import org.pcollections.TreePMap;

/** The guide's bank. Accounts whose name starts with "closed" refuse credits, and all start with 100. */
record Transfers(TreePMap<String, Long> balances, TreePMap<String, Status> statuses) {
    sealed interface BankCommand {
        String account();
    }

    record Transfer(String account, String to, long amount) implements BankCommand, Command<String> {
        Transfer {
            if (account == null || to == null || amount < 1) {
                throw new IllegalArgumentException("A transfer needs two accounts and a positive amount.");
            }
        }
    }

    record Credit(String account, String from, String id, long amount) implements BankCommand, Command<Void> {}

    record Settle(String account, String id, long refund) implements BankCommand, Command<Void> {}

    record StatusOf(String account, String id) implements Query<Status> {}

    record Forget(String account, String id) implements BankCommand, Command<Void> {}

    record Balance(String account) implements Query<Long> {}

    enum Status {
        UNKNOWN,
        PENDING,
        COMPLETED,
        REFUNDED;

        boolean hasEnded() {
            return this == COMPLETED || this == REFUNDED;
        }
    }

    static StateMachine<Transfers> machine() {
        return StateMachine.startingFrom(new Transfers(TreePMap.empty(), TreePMap.empty()))
                .emitting(Credit.class)
                .emitting(Settle.class)
                .on(Transfer.class, Transfers::transfer)
                .on(Credit.class, Transfers::credit)
                .on(Settle.class, Transfers::settle)
                .on(
                        Forget.class,
                        (bank, forget, meta) ->
                                Applied.of(new Transfers(bank.balances, bank.statuses.minus(forget.id()))))
                .answering(StatusOf.class, (bank, query) -> bank.statuses.getOrDefault(query.id(), Status.UNKNOWN))
                .answering(Balance.class, (bank, query) -> bank.balance(query.account()))
                .rejectingOnException()
                .covering(BankCommand.class);
    }

    static ShardedGroup<Transfers> service() {
        ShardSettings settings = ShardSettings.ofShards(2).withReplicationFactor(1);
        return ShardedGroup.of("transfers", machine(), BankCommand.class, BankCommand::account, settings)
                .routing(StatusOf.class, StatusOf::account)
                .routing(Balance.class, Balance::account);
    }

    Applied<Transfers, String> transfer(Transfer transfer, Meta meta) {
        if (balance(transfer.account()) < transfer.amount()) {
            return Applied.rejected(this, "Insufficient funds.");
        }
        String id = meta.id().toString();
        return Applied.of(plus(transfer.account(), -transfer.amount()).with(id, Status.PENDING), id)
                .emit(id, new Credit(transfer.to(), transfer.account(), id, transfer.amount()));
    }

    Applied<Transfers, Void> credit(Credit credit, Meta meta) {
        boolean open = isOpen(credit.account());
        return Applied.of(open ? plus(credit.account(), credit.amount()) : this)
                .emit(credit.id(), new Settle(credit.from(), credit.id(), open ? 0 : credit.amount()));
    }

    Applied<Transfers, Void> settle(Settle settle, Meta meta) {
        Status end = settle.refund() == 0 ? Status.COMPLETED : Status.REFUNDED;
        return Applied.of(plus(settle.account(), settle.refund()).with(settle.id(), end))
                .schedule(settle.id(), Duration.ofDays(2), new Forget(settle.account(), settle.id()));
    }

    private long balance(String account) {
        return balances.getOrDefault(account, 100L);
    }

    private static boolean isOpen(String account) {
        return !account.startsWith("closed");
    }

    private Transfers plus(String account, long amount) {
        return new Transfers(balances.plus(account, balance(account) + amount), statuses);
    }

    private Transfers with(String id, Status status) {
        return new Transfers(balances, statuses.plus(id, status));
    }
}
