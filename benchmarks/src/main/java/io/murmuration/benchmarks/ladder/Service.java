package io.murmuration.benchmarks.ladder;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.benchmarks.entities.EntityNode;
import io.murmuration.benchmarks.ladder.Rung.Feature;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;

/**
 * The accounts that a rung measures. This code also runs on releases, so it uses only the API of 0.4.0.
 *
 * @param retainSeconds how long keys are kept if they expire
 */
record Service(Rung rung, int entities, int noteChars, int shards, int retainSeconds, long feedBytes) {
    private static final String NAME = "accounts";
    private static final Table<Account> TABLE = Table.of(NAME, Account.class);
    private static final Account EMPTY = new Account(0, "");

    record Account(long balance, String note) {}

    record Deposit(String account, int amount, String note) implements Command<Long> {}

    record Deposited(int amount, long balance) {}

    record Balance(String account) implements Query<Long> {}

    record From(long balance, int rows) implements Query<Integer> {}

    /** One group with accounts of about 200 bytes, and a feed so small that each event soon replaces an old one. */
    static Service single(String rung, int entities) {
        return new Service(Rung.of(rung), entities, EntityNode.VALUE_BYTES, 1, 1, 16 << 20);
    }

    /** {@link ImportBenchmark} passes this method's name to the tool. */
    static Group<?> imported() {
        return Group.of(NAME, single("disk", 1).machine());
    }

    int accounts() {
        return rung.has(Feature.HEAP) ? entities : 1;
    }

    GroupClient startOn(MurmurationNode node) {
        if (rung.has(Feature.SHARDS)) {
            return node.start(ShardedGroup.of(NAME, machine(), ShardSettings.ofShards(shards)));
        }
        return rung.has(Feature.HEAP) ? node.start(Group.of(NAME, machine())) : node.start(Group.of(NAME, plain()));
    }

    private StateMachine<Long> plain() {
        StateMachine.Builder<Long> builder = StateMachine.startingFrom(0L)
                .fold(Deposit.class, (balance, deposit) -> balance + deposit.amount())
                .answering(Balance.class, (balance, query) -> balance);
        return (rung.has(Feature.EXPIRY) ? builder.retainingKeys(Duration.ofSeconds(retainSeconds)) : builder)
                .covering(Deposit.class, Balance.class);
    }

    private StateMachine<Entities<Account>> machine() {
        EntityBuilder<Account> builder = rung.has(Feature.ROWS) ? inRows() : inEntities();
        if (rung.has(Feature.INDEX)) {
            Index<Account, Long> index = rung.has(Feature.ROWS)
                    ? TABLE.index("balance", Account::balance)
                    : Index.of("balance", Account.class, Account::balance);
            builder.index(index)
                    .pagingRows(
                            From.class,
                            from -> index.atLeast(from.balance()).limitedTo(from.rows()),
                            (page, from) -> page.entries().size());
        }
        if (rung.has(Feature.EVENT)) {
            builder.publishing(Deposited.class, Duration.ofDays(1), feedBytes);
        }
        if (rung.has(Feature.EXPIRY)) {
            builder.retainingKeys(Duration.ofSeconds(retainSeconds));
        }
        return builder.build();
    }

    private EntityBuilder<Account> inEntities() {
        return Entities.startingFrom(EMPTY, Deposit.class, Deposit::account)
                .on(Deposit.class, (account, deposit, meta) -> {
                    long balance = account.balance() + deposit.amount();
                    return applied(new Account(balance, deposit.note()), deposit, balance);
                })
                .answering(Balance.class, Balance::account, (account, query) -> account.balance());
    }

    private EntityBuilder<Account> inRows() {
        return Entities.startingFrom(EMPTY, Deposit.class, deposit -> owner(deposit.account()))
                .table(TABLE)
                .onRows(Deposit.class, (owner, rows, deposit, meta) -> {
                    long balance = balance(rows, deposit.account()) + deposit.amount();
                    rows.put(TABLE, deposit.account(), new Account(balance, deposit.note()));
                    return applied(owner, deposit, balance);
                })
                .answeringRows(
                        Balance.class,
                        query -> owner(query.account()),
                        (owner, rows, query) -> balance(rows, query.account()));
    }

    private static String owner(String account) {
        return account.substring(account.length() - 2);
    }

    private static long balance(Rows rows, String account) {
        return rows.find(TABLE, account).orElse(EMPTY).balance();
    }

    private Applied<Account, Long> applied(Account entity, Deposit deposit, long balance) {
        Applied<Account, Long> result = Applied.of(entity, balance);
        return rung.has(Feature.EVENT) ? result.publish(new Deposited(deposit.amount(), balance)) : result;
    }
}
