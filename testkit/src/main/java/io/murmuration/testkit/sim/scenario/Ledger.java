package io.murmuration.testkit.sim.scenario;

import io.murmuration.machine.Answer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.Rows;
import io.murmuration.machine.Table;
import io.murmuration.testkit.sim.model.FoldModel;
import io.murmuration.testkit.sim.node.EntityReads;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Defines the built-in machine of atomic commands, partitions and callers. Each tenant is a partition whose balances
 * add up to zero. Callers, timers, requests and answers all call other entities. {@link LedgerModel} predicts each
 * result.
 */
final class Ledger {
    static final String JOURNALS = "journals";
    static final String ESCROW = "/escrow";
    static final String CLEARING = "/clearing";
    /** What follows the tenant in the key of a customer's account. */
    static final List<String> NAMES = List.of("", "/x", "/x/y");

    static final int OVERDRAFT = 100;
    /** A posting of this amount throws after it has written its row. */
    static final int FAILING_AMOUNT = 1_000_000;

    static final Account NONE = new Account(0, 0, 0, 0);
    static final Table<Posting> POSTINGS = Table.of("postings", Posting.class);
    private static final Index<Posting, Integer> AMOUNT =
            POSTINGS.index("amount", Posting::amount).perPartition();
    private static final Index<Account, Integer> BALANCE =
            Index.of("balance", Account.class, Account::balance).perPartition();

    /** {@code paying} counts the payments that await their answers. The rows are the last two postings. */
    record Account(int balance, int postings, int held, int paying)
            implements TableProfile.FewEntities, NodeLimits.LongTail, FoldModel {
        Account pending(int moreHeld, int morePaying) {
            return new Account(balance, postings, held + moreHeld, paying + morePaying);
        }

        @Override
        public void require(Object before, Command<?> command, Meta meta, Applied<?, ?> result) {
            new LedgerModel(before).require(command, meta, result);
        }
    }

    /** A row, and also the event. */
    record Posting(int amount, String caller, int step) {}

    /** The second kind, whose keys are also those of accounts. */
    record Journal(int transfers) {}

    record Declined(String account) {}

    /** A command for an account. It replies with the new balance. */
    sealed interface Leg extends Command<Integer>, Rejects<Declined> {
        String account();
    }

    /** Only a forced debit may exceed the overdraft. */
    record Post(String account, int amount, boolean forced) implements Leg {}

    /** Moves money to the escrow account, until a timer releases it. */
    record Hold(String account, int amount, int millis) implements Leg {}

    record Release(String account) implements Leg {}

    /** Moves money to the clearing account, and asks an account of any tenant to receive it. */
    record Pay(String account, String to, int amount) implements Leg {}

    record Receive(String account, String payer, int amount) implements Leg {}

    /** Deletes an account, and leaves its balance to the escrow account. */
    record Close(String account) implements Leg {}

    /**
     * Replies with the tenant's trial balance after each leg. A careless one ignores a rejected leg. The {@code tried}
     * legs come first, are balanced in themselves, and are left out if they are rejected.
     */
    record Transfer(String journal, List<Leg> tried, List<Leg> legs, boolean careless)
            implements Command<List<Integer>>, Rejects<Declined> {}

    record Balance(String account) implements Query<Integer> {}

    /** Asks each account of a tenant for its balance. */
    record Trial(String tenant) implements Query<Listing> {}

    record Accounts(String tenant, int limit) implements Query<Listing> {}

    record Richest(String tenant, int limit) implements Query<Listing> {}

    /** Lists a tenant's postings by account, or only its credits by amount. */
    record Statement(String tenant, boolean credits, int limit) implements Query<Listing> {}

    record Line(String account, int amount) {}

    /** A page is {@code cut} if it has a successor. */
    record Listing(Query<Listing> query, List<Line> lines, boolean cut) implements EntityReads.Modeled {
        @Override
        public boolean isTrueOf(Object state) {
            List<Line> all = new LedgerModel(state).answer(query);
            return lines.equals(cut ? all.subList(0, Math.min(lines.size(), all.size())) : all);
        }
    }

    private Ledger() {}

    static EntityBuilder<Account> builder() {
        EntityBuilder<Journal> journals = Entities.startingFrom(new Journal(0), Transfer.class, Transfer::journal)
                .onRows(Transfer.class, Ledger::transfer)
                .answeringRows(
                        Trial.class,
                        Trial::tenant,
                        (journal, rows, trial) -> new Listing(trial, balances(rows, trial.tenant()), false));
        return Entities.startingFrom(NONE, Leg.class, Leg::account)
                .partitionedAt('/')
                .calling(Leg.class, Balance.class)
                .table(POSTINGS)
                .index(AMOUNT)
                .index(BALANCE)
                .onRows(Post.class, Ledger::post)
                .onRows(
                        Hold.class,
                        (it, rows, hold, meta) -> move(
                                        it.pending(hold.amount(), 0),
                                        rows,
                                        new Post(hold.account(), -hold.amount(), false),
                                        ESCROW,
                                        meta)
                                .schedule("hold", Duration.ofMillis(hold.millis()), new Release(hold.account())))
                .onRows(
                        Release.class,
                        (it, rows, release, meta) -> move(
                                        it.pending(-it.held(), 0),
                                        rows,
                                        new Post(release.account(), it.held(), true),
                                        ESCROW,
                                        meta)
                                .cancel("hold"))
                .onRows(
                        Pay.class,
                        (it, rows, pay, meta) -> move(
                                        it.pending(0, 1),
                                        rows,
                                        new Post(pay.account(), -pay.amount(), false),
                                        CLEARING,
                                        meta)
                                .request(pay.account(), new Receive(pay.to(), pay.account(), pay.amount())))
                .onRows(
                        Receive.class,
                        (it, rows, receive, meta) ->
                                move(it, rows, new Post(receive.account(), receive.amount(), false), CLEARING, meta))
                .onAnswer(Receive.class, Ledger::paid)
                .onRows(Close.class, Ledger::close)
                .answering(Balance.class, Balance::account, (it, query) -> it.balance())
                .paging(
                        Accounts.class,
                        query -> KeyRange.withPrefix(query.tenant() + "/").limitedTo(query.limit()),
                        Ledger::accounts)
                .pagingRows(
                        Richest.class,
                        query -> BALANCE.all().in(query.tenant()).descending().limitedTo(query.limit()),
                        (page, query) -> listing(query, page, Account::balance))
                .pagingRows(
                        Statement.class,
                        query -> (query.credits() ? AMOUNT.atLeast(1) : POSTINGS.all())
                                .in(query.tenant())
                                .limitedTo(query.limit()),
                        (page, query) -> listing(query, page, Posting::amount))
                .kind(JOURNALS, journals)
                .publishing(Posting.class, Duration.ofSeconds(2), 4_096);
    }

    static String tenantOf(String key) {
        return key.split("/", 2)[0];
    }

    static List<String> accountsOf(String tenant) {
        return Stream.concat(NAMES.stream(), Stream.of(ESCROW, CLEARING))
                .map(tenant::concat)
                .toList();
    }

    private static Applied<Journal, List<Integer>> transfer(Journal journal, Rows rows, Transfer transfer, Meta meta) {
        Journal next = new Journal(journal.transfers() + 1);
        String tenant = tenantOf(transfer.journal());
        List<Integer> trials = new ArrayList<>();
        transfer.tried().forEach(rows::tryCall);
        for (Leg leg : transfer.legs()) {
            if (!rows.call(leg).accepted()) {
                return transfer.careless()
                        ? Applied.of(next, List.of())
                        : Applied.rejectedWith(next, new Declined(JOURNALS));
            }
            // Both the index and the queries must show the legs so far.
            trials.add(
                    trials.size() % 2 == 0
                            ? rows.page(BALANCE.all().in(tenant)).values().stream()
                                    .mapToInt(Account::balance)
                                    .sum()
                            : balances(rows, tenant).stream()
                                    .mapToInt(Line::amount)
                                    .sum());
        }
        return trials.get(trials.size() - 1) == 0
                ? Applied.of(next, List.copyOf(trials)).publish(posting(0, meta))
                : Applied.rejectedWith(next, new Declined(JOURNALS));
    }

    /** A rejection has a changed entity, a row and an event, all of which the framework must discard. */
    private static Applied<Account, Integer> post(Account it, Rows rows, Post post, Meta meta) {
        Posting posting = posting(post.amount(), meta);
        rows.put(POSTINGS, "p" + it.postings() % 2, posting);
        if (post.amount() == FAILING_AMOUNT) {
            throw new IllegalStateException("a planted bug");
        }
        Account next = new Account(it.balance() + post.amount(), it.postings() + 1, it.held(), it.paying());
        Applied<Account, Integer> result = post.forced() || post.amount() >= 0 || next.balance() >= -OVERDRAFT
                ? Applied.of(next, next.balance())
                : Applied.rejectedWith(next, new Declined(post.account()));
        return result.publish(posting);
    }

    private static Posting posting(int amount, Meta meta) {
        return new Posting(amount, meta.caller().orElse(""), meta.step());
    }

    /** Posts to this account, and then the opposite to another one of its tenant. */
    private static Applied<Account, Integer> move(Account it, Rows rows, Post own, String other, Meta meta) {
        Applied<Account, Integer> result = post(it, rows, own, meta);
        var _ = rows.call(new Post(tenantOf(own.account()) + other, -own.amount(), own.forced()));
        return result;
    }

    private static Applied<Account, Void> paid(
            Account it, Rows rows, Receive receive, Answer<Integer> answer, Meta meta) {
        if (answer.accepted()) {
            return Applied.of(it.pending(0, -1));
        }
        Applied<Account, Integer> refund =
                move(it.pending(0, -1), rows, new Post(receive.payer(), receive.amount(), true), CLEARING, meta);
        return Applied.of(refund.state()).withActions(refund.actions());
    }

    private static Applied<Account, Integer> close(Account it, Rows rows, Close close, Meta meta) {
        var _ = rows.call(new Post(tenantOf(close.account()) + ESCROW, it.balance(), true));
        return it.paying() > 0
                ? Applied.rejectedWith(it, new Declined(close.account()))
                : Applied.of(it, 0).cancel("hold").delete();
    }

    private static List<Line> balances(Rows rows, String tenant) {
        return accountsOf(tenant).stream()
                .map(key -> new Line(key, rows.query(new Balance(key))))
                .toList();
    }

    private static Listing accounts(Page<Account> page, Accounts query) {
        return new Listing(
                query,
                page.entries().stream()
                        .map(entry -> new Line(entry.key(), entry.entity().balance()))
                        .toList(),
                page.next().isPresent());
    }

    private static <T> Listing listing(Query<Listing> query, RowPage<T> page, Function<T, Integer> amount) {
        return new Listing(
                query,
                page.entries().stream()
                        .map(row -> new Line(row.entity(), amount.apply(row.value())))
                        .toList(),
                page.next().isPresent());
    }
}
