package io.murmuration.examples.ledger;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.Rows;
import io.murmuration.machine.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/** An account, in cents. It can spend its balance and its overdraft, less what is held. */
public record Account(boolean open, long overdraft, long balance, long held, long lines) {
    public interface Address {
        String tenant();

        String account();

        default String key() {
            return tenant() + "/" + account();
        }
    }

    public sealed interface Change extends Address {}

    /** Replies with the hold's id. */
    public record Hold(String tenant, String account, long amount, Duration ttl) implements Change, Command<String> {
        public Hold {
            Valid.names(account);
            Valid.amount(amount, 1);
            Valid.ttl(ttl);
        }
    }

    /** Replies with the amount that was held. */
    public record Release(String tenant, String account, String hold) implements Change, Command<Long> {}

    record Create(String tenant, String account, long overdraft) implements Change, Command<Void> {}

    record Post(String tenant, String account, long amount, String id, String memo) implements Change, Command<Void> {}

    public record ShowAccount(String tenant, String account) implements Address, Query<Account> {}

    public record Statement(String tenant, String account, Optional<String> next)
            implements Address, Query<RowPage<Line>> {}

    public record Accounts(String tenant, Optional<String> next) implements Query<Page<Account>> {
        KeyRange range() {
            return KeyRange.withPrefix(tenant + "/").limitedTo(500).continuingAt(next);
        }
    }

    public record Line(String id, Instant time, long amount, long balance, String memo, Optional<String> caller) {}

    private static final Table<Line> LINES = Table.of("lines", Line.class);
    private static final Table<Long> HOLDS = Table.of("holds", Long.class);

    static EntityBuilder<Account> kind() {
        return Entities.startingFrom(new Account(false, 0, 0, 0, 0), Change.class, Change::key)
                .table(LINES)
                .table(HOLDS)
                .on(Create.class, Account::create)
                .onRows(Post.class, Account::post)
                .onRows(Hold.class, Account::hold)
                .onRows(Release.class, Account::release)
                .answering(ShowAccount.class, Address::key, (account, query) -> account)
                .answeringRows(Statement.class, Address::key, Account::statement)
                .paging(Accounts.class, Accounts::range, (page, query) -> page);
    }

    private Applied<Account, Void> create(Create create, Meta meta) {
        return open
                ? Applied.rejected(this, "The account " + create.account() + " exists already.")
                : Applied.of(new Account(true, create.overdraft(), 0, 0, 0));
    }

    private Applied<Account, Void> post(Rows rows, Post post, Meta meta) {
        if (!covers(-post.amount())) {
            return declined(post);
        }
        long next = balance + post.amount();
        Line line = new Line(post.id(), meta.time(), post.amount(), next, post.memo(), meta.caller());
        rows.put(LINES, String.format(Locale.ROOT, "%019d", lines), line);
        return Applied.of(new Account(open, overdraft, next, held, lines + 1));
    }

    private Applied<Account, String> hold(Rows rows, Hold hold, Meta meta) {
        if (!covers(hold.amount())) {
            return declined(hold);
        }
        String id = meta.id().toString();
        rows.put(HOLDS, id, hold.amount());
        return Applied.of(new Account(open, overdraft, balance, held + hold.amount(), lines), id)
                .schedule(id, hold.ttl(), new Release(hold.tenant(), hold.account(), id));
    }

    private Applied<Account, Long> release(Rows rows, Release release, Meta meta) {
        Long amount = rows.find(HOLDS, release.hold()).orElse(null);
        if (amount == null) {
            return Applied.rejected(this, "This account has no such hold. It may have expired.");
        }
        rows.delete(HOLDS, release.hold());
        return Applied.of(new Account(open, overdraft, balance, held - amount, lines), amount)
                .cancel(release.hold());
    }

    private RowPage<Line> statement(Rows rows, Statement query) {
        return rows.page(LINES.all().descending().continuingAt(query.next()));
    }

    boolean covers(long amount) {
        return open && amount <= balance + overdraft - held;
    }

    private <R> Applied<Account, R> declined(Change change) {
        return Applied.rejected(this, "The account " + change.account() + (open ? " lacks funds." : " is unknown."));
    }
}
