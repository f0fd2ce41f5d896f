package io.murmuration.tool.data;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Index;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.Partitions;
import java.time.Duration;

/** Releases of one application that differ in their partitions and calls. */
public final class Tenants {
    public record Account(long cents, int receipts) {}

    public sealed interface Change {
        String id();
    }

    /** Leaves a row, a timer, an event and a request to another partition. */
    public record Deposit(String id, long cents) implements Change, Command<Long> {}

    public record Pay(String id, String to, long cents) implements Change, Command<Long> {}

    record Add(String id, long cents) implements Change, Command<Long> {}

    public record Show(String id) implements Query<Account> {}

    static final Duration INTEREST_AFTER = Duration.ofMinutes(15);
    private static final Table<Account> HISTORY = Table.of("history", Account.class);

    private Tenants() {}

    public static StateMachine<Entities<Account>> machine(Partitions rule, boolean calls) {
        return machine(rule, calls, false);
    }

    static StateMachine<Entities<Account>> machine(Partitions rule, boolean calls, boolean scopes) {
        var builder = Entities.startingFrom(new Account(0, 0), Change.class, Change::id)
                .table(HISTORY)
                .on(Add.class, (account, add, meta) -> plus(account, add.cents()))
                .onRows(Deposit.class, (account, rows, deposit, meta) -> {
                    rows.put(HISTORY, "before " + deposit.cents(), account);
                    return plus(account, deposit.cents())
                            .schedule("interest", INTEREST_AFTER, new Add(deposit.id(), 1))
                            .request(deposit.id(), new Add("audit", deposit.cents()))
                            .publish(account);
                })
                .onAnswer(
                        Add.class,
                        (account, rows, add, answer, meta) ->
                                Applied.of(new Account(account.cents(), account.receipts() + 1)))
                .onRows(Pay.class, (account, rows, pay, meta) -> {
                    rows.call(new Deposit(pay.to(), pay.cents()));
                    return plus(account, -pay.cents());
                })
                .answering(Show.class, Show::id, (account, show) -> account)
                .publishing(Account.class, Duration.ofDays(1), 1 << 20);
        if (rule.isDeclared()) {
            builder.partitionedAt(rule.separator())
                    .index(Index.of("cents", Account.class, Account::cents).perPartition())
                    .index(HISTORY.index("before", Account::cents).perPartition());
        }
        if (scopes) {
            builder.scopingEffectKeys();
        }
        return (calls ? builder.calling(Deposit.class) : builder).build(Show.class);
    }

    private static Applied<Account, Long> plus(Account account, long cents) {
        return Applied.of(new Account(account.cents() + cents, account.receipts()), account.cents() + cents);
    }
}
