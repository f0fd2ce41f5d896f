package io.murmuration.sharding.shard;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.util.stream.IntStream;
import org.pcollections.TreePMap;

/** A bank. Accounts whose name starts with "closed" refuse credits, and the others start with 100. */
final class Accounts {
    static final long OPENING = 100;

    private Accounts() {}

    record Ledger(TreePMap<String, Long> changes) {
        long balance(String account) {
            return OPENING + changes.getOrDefault(account, 0L);
        }

        boolean isOpen(String account) {
            return !account.startsWith("closed");
        }

        Ledger plus(String account, long amount) {
            return new Ledger(changes.plus(account, changes.getOrDefault(account, 0L) + amount));
        }
    }

    sealed interface BankCommand {
        String account();
    }

    record Transfer(String account, String to, long amount) implements BankCommand, Command<Void> {
        Transfer {
            if (account == null || to == null || amount < 1) {
                throw new IllegalArgumentException("A transfer needs two accounts and a positive amount.");
            }
        }
    }

    record Credit(String account, String from, long amount) implements BankCommand, Command<Void> {}

    record Refund(String account, long amount) implements BankCommand, Command<Void> {}

    record BalanceOf(String account) implements Query<Long> {}

    static StateMachine.Builder<Ledger> builder() {
        return StateMachine.startingFrom(new Ledger(TreePMap.empty()))
                .emitting(Credit.class)
                .emitting(Refund.class)
                .on(Transfer.class, (ledger, transfer, meta) -> {
                    if (ledger.balance(transfer.account()) < transfer.amount()) {
                        return Applied.rejected(ledger, "Insufficient funds.");
                    }
                    Credit credit = new Credit(transfer.to(), transfer.account(), transfer.amount());
                    return Applied.of(ledger.plus(transfer.account(), -transfer.amount()))
                            .emit("credit-" + transfer.to(), credit);
                })
                .on(Credit.class, (ledger, credit, meta) -> {
                    if (!ledger.isOpen(credit.account())) {
                        return Applied.<Ledger, Void>rejected(ledger, "The account is closed.")
                                .emit("refund-" + credit.from(), new Refund(credit.from(), credit.amount()));
                    }
                    return Applied.of(ledger.plus(credit.account(), credit.amount()));
                })
                .on(Refund.class, (ledger, refund, meta) -> Applied.of(ledger.plus(refund.account(), refund.amount())));
    }

    static StateMachine<Ledger> machine() {
        return builder()
                .answering(BalanceOf.class, (ledger, query) -> ledger.balance(query.account()))
                .covering(BankCommand.class);
    }

    static ShardedGroup<Ledger> service(StateMachine<Ledger> machine, int shards) {
        return ShardedGroup.of(
                "bank",
                machine,
                BankCommand.class,
                BankCommand::account,
                ShardSettings.ofShards(shards).withReplicationFactor(1));
    }

    /** The first name with this prefix that belongs to the shard. */
    static String on(ShardedGroup<?> service, int shard, String prefix) {
        return IntStream.range(0, 10_000)
                .mapToObj(number -> prefix + number)
                .filter(name -> service.shardOf(name) == shard)
                .findFirst()
                .orElseThrow();
    }
}
