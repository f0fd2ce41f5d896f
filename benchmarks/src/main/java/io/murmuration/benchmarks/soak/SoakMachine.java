package io.murmuration.benchmarks.soak;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.Optional;

/** The service of the {@link Soak}. Each account has one timer that stays pending until the account is deleted. */
final class SoakMachine {
    static final String SERVICE = "soak";

    private static final Duration REMINDER_DELAY = Duration.ofSeconds(2);
    private static final String LEASE = "lease";
    private static final Duration LEASE_TIME = Duration.ofDays(365);

    private SoakMachine() {}

    /** {@code total} sums the amounts of all deposits, and {@code reminded} those of the reminders that have fired. */
    record Account(long total, long reminded, String note) {}

    /** What a deposit does besides adding its amount. */
    enum Kind {
        PLAIN,
        /** Schedules or replaces the pending timer. */
        LEASE,
        /** Schedules another timer, which fires soon. */
        REMIND,
        DELETE
    }

    sealed interface Change {
        String account();
    }

    record Deposit(String account, Kind kind, int amount, String note) implements Change, Command<Receipt> {}

    /** The index tells a retained reply from that of a second application. */
    record Receipt(long total, long index) {}

    record Reminder(String account, int amount) implements Change, Command<Void> {}

    /** Changes nothing that the model knows, so it needs no idempotency key. */
    record Annotate(String account, String note) implements Change, Command<Long> {}

    record Accounts(Optional<String> next) implements Query<Page<Account>> {}

    static ShardedGroup<Entities<Account>> service(int shards, Duration keyTime) {
        return ShardedGroup.of(
                SERVICE, machine(keyTime), ShardSettings.ofShards(shards).withReplicationFactor(3));
    }

    static StateMachine<Entities<Account>> machine(Duration keyTime) {
        return Entities.startingFrom(new Account(0, 0, ""), Change.class, Change::account)
                .on(Deposit.class, SoakMachine::deposit)
                .on(
                        Reminder.class,
                        (account, reminder, meta) -> Applied.of(
                                new Account(account.total(), account.reminded() + reminder.amount(), account.note())))
                .on(
                        Annotate.class,
                        (account, annotate, meta) -> Applied.of(
                                new Account(account.total(), account.reminded(), annotate.note()), account.total()))
                .paging(
                        Accounts.class,
                        query -> KeyRange.all().limitedTo(1_000).continuingAt(query.next()),
                        (page, query) -> page)
                .retainingKeys(keyTime)
                .build(Accounts.class);
    }

    private static Applied<Account, Receipt> deposit(Account account, Deposit deposit, Meta meta) {
        long total = account.total() + deposit.amount();
        Applied<Account, Receipt> applied =
                Applied.of(new Account(total, account.reminded(), deposit.note()), new Receipt(total, meta.index()));
        Reminder reminder = new Reminder(deposit.account(), deposit.amount());
        return switch (deposit.kind()) {
            case PLAIN -> applied;
            case LEASE -> applied.schedule(LEASE, LEASE_TIME, reminder);
            case REMIND -> applied.schedule("reminder-" + meta.index(), REMINDER_DELAY, reminder);
            case DELETE -> applied.cancel(LEASE).delete();
        };
    }
}
