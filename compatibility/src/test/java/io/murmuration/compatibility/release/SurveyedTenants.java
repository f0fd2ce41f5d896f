package io.murmuration.compatibility.release;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rows;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Services on one node with what 0.5.0 has added to documents: partitions, calls, a schema and own routing. */
final class SurveyedTenants {
    static final String SERVICE = "tenants";
    static final String ROUTED = "routed";
    static final String INDEX = "notes.length";

    /** The key of the effect whose delivery never ends. */
    static final String STUCK = "stuck";

    /** The note whose event has 100 KB. */
    static final String BULKY = "bulky";

    private static final Table<String> NOTES = Table.of("notes", String.class);
    private static final ShardSettings SIZE = ShardSettings.ofShards(2).withReplicationFactor(1);

    record Account(int deposits) {}

    record Deposited(String note) {}

    sealed interface Change {
        String tenant();

        String account();

        default String key() {
            return tenant() + "/" + account();
        }
    }

    /** Writes a row, publishes an event, and emits an effect with the note as its key. */
    record Deposit(String tenant, String account, String note) implements Change, Command<Integer> {}

    /** Calls a deposit in the same entry, which is refused for another tenant. */
    record Move(String tenant, String account, String toTenant) implements Change, Command<Integer> {}

    /** Sends a deposit. */
    record Pay(String tenant, String account, String toTenant) implements Change, Command<Integer> {}

    record Remind(String tenant, String account) implements Change, Command<Integer> {}

    record Erase(String tenant, String account, String note) implements Change, Command<Integer> {}

    record Show(String tenant, String account) implements Query<Account> {}

    record Count(String route) implements Command<Integer> {}

    private SurveyedTenants() {}

    static ShardedGroup<Entities<Account>> service() {
        return define(builder().table(NOTES).index(NOTES.index("length", String::length)));
    }

    /** A later release, which {@code check-release} must not call safe. */
    static ShardedGroup<Entities<Account>> droppingNotes() {
        return define(builder().droppingTable("notes"));
    }

    static ShardedGroup<Entities<Account>> lackingNotes() {
        return define(builder());
    }

    /** Each shard has an entity with the key "total". */
    static ShardedGroup<Entities<Integer>> routed() {
        return ShardedGroup.of(
                ROUTED,
                Entities.startingFrom(0, Count.class, count -> "total")
                        .fold(Count.class, (total, count) -> total + 1)
                        .build(),
                Count.class,
                Count::route,
                SIZE);
    }

    private static ShardedGroup<Entities<Account>> define(EntityBuilder<Account> builder) {
        return ShardedGroup.of(SERVICE, builder.build(), SIZE)
                .handling(
                        Card.Notice.class,
                        (notice, delivery) -> notice.note().equals(STUCK)
                                ? new CompletableFuture<>()
                                : CompletableFuture.completedFuture(null));
    }

    private static EntityBuilder<Account> builder() {
        return Entities.startingFrom(new Account(0), Change.class, Change::key)
                .partitionedAt('/')
                .calling(Deposit.class)
                .onRows(Deposit.class, SurveyedTenants::deposit)
                .onRows(Move.class, (account, rows, move, meta) -> {
                    rows.call(new Deposit(move.toTenant, "called", "moved"));
                    return Applied.of(account, 0);
                })
                .on(
                        Pay.class,
                        (account, pay, meta) ->
                                Applied.of(account, 0).emit("pay", new Deposit(pay.toTenant, "payee", "paid")))
                .on(
                        Remind.class,
                        (account, remind, meta) -> Applied.of(account, 0).schedule("again", Duration.ZERO, remind))
                .onRows(Erase.class, (account, rows, erase, meta) -> {
                    rows.delete(NOTES, erase.note);
                    return Applied.of(account, 0);
                })
                .answering(Show.class, show -> show.tenant + "/" + show.account, (account, show) -> account)
                .emitting(Card.Notice.class)
                .emitting(Deposit.class)
                .publishing(Deposited.class, Duration.ofDays(1), 1 << 20);
    }

    private static Applied<Account, Integer> deposit(Account account, Rows rows, Deposit deposit, Meta meta) {
        rows.put(NOTES, deposit.note, deposit.note);
        return Applied.of(new Account(account.deposits + 1), account.deposits + 1)
                .publish(new Deposited(deposit.note.equals(BULKY) ? BULKY.repeat(20_000) : deposit.note))
                .emit(deposit.note, new Card.Notice(deposit.key(), deposit.note));
    }
}
