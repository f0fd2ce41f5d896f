package io.murmuration.compatibility.release;

import io.murmuration.EffectHandler;
import io.murmuration.Group;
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
import io.murmuration.machine.RowRange;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The machine of the released kinds, tables, indices, answers and feeds: members borrow books. Its names are in the
 * stored data, and its folds are replayed, so never change either.
 */
final class Library {
    static final String GROUP = "branch";
    static final String SERVICE = "library";
    static final String IMPORTED = "imported";
    static final String RESHARDED = "resharded";
    static final int SHARDS = 2;
    static final int NEW_SHARDS = 3;

    /** The book that rejects every request. */
    static final String MISSING = "missing";

    /** The member whose loans the listings of one entity read. */
    static final String REGULAR = "ann";

    private static final int PAGE_ROWS = 3;
    private static final Table<Loan> LOANS = Table.of("loans", Loan.class);
    private static final Table<Integer> SHELF = Table.of("shelf", Integer.class);
    private static final Index<Loan, BigDecimal> BY_FEE = LOANS.index("fee", Loan::fee);
    private static final Index<Loan, List<Object>> BY_HOLD =
            LOANS.index("hold", loan -> List.of(loan.hold, loan.answer.isPresent(), loan.answer, loan.since));
    private static final Index<Book, Integer> BY_DEMAND = Index.of("demand", Book.class, Book::demand);

    /** An export needs a tag to keep the map sorted. */
    record Member(Map<String, String> books) {}

    record Book(int demand) {}

    record Loan(Hold hold, BigDecimal fee, Instant since, Optional<String> answer) {}

    /** What waits behind a {@link Notice} until that is delivered. */
    enum Hold {
        NOTHING,
        REQUEST,
        ANSWER
    }

    sealed interface ForMember {
        String member();
    }

    record Borrow(String member, Lend lend, BigDecimal fee) implements ForMember, Command<Long> {}

    /** Puts the rows {@code from} to {@code until}, each with its number plus {@code shift}. */
    record Shelve(String member, int from, int until, int shift) implements ForMember, Command<Void> {}

    record Leave(String member) implements ForMember, Command<Void> {}

    record Lend(String book, String loan, Hold hold) implements Command<Lent>, Rejects<Missing> {}

    record Lent(String book) {}

    record Missing(String book) {}

    record Notice() {}

    record Event(String text) {}

    /** One range of each sort. Each has its own form of position. */
    enum Listing {
        TABLE,
        INDEX,
        INDEX_DESCENDING,
        INDEX_PREFIX,
        ENTITY_INDEX,
        ENTITIES,
        OWN_TABLE,
        OWN_INDEX;

        Query<Lines> at(Optional<String> position) {
            return switch (this) {
                case ENTITIES -> new Books(position);
                case OWN_TABLE, OWN_INDEX -> new OwnRows(this, position);
                default -> new AllRows(this, position);
            };
        }

        @SuppressWarnings("unchecked") // the rows are only printed
        private RowRange<Object> range(Optional<String> position) {
            RowRange<?> range = switch (this) {
                case TABLE -> LOANS.all();
                case INDEX -> BY_FEE.between(new BigDecimal("-1.5"), BigDecimal.ONE);
                case INDEX_DESCENDING, OWN_INDEX -> BY_FEE.all().descending();
                case INDEX_PREFIX -> BY_HOLD.is(List.of(Hold.NOTHING, true));
                case ENTITY_INDEX -> BY_DEMAND.atLeast(1);
                case OWN_TABLE -> LOANS.withPrefix("loan ");
                case ENTITIES -> throw new IllegalArgumentException("Entities have a KeyRange.");
            };
            return (RowRange<Object>) range.limitedTo(PAGE_ROWS).continuingAt(position);
        }
    }

    record Lines(List<String> lines, Optional<String> next) {
        static Lines of(RowPage<?> page) {
            return new Lines(
                    page.entries().stream()
                            .map(row -> row.entity() + " " + row.key() + " " + row.value())
                            .toList(),
                    page.next());
        }
    }

    record AllRows(Listing listing, Optional<String> position) implements Query<Lines> {}

    record OwnRows(Listing listing, Optional<String> position) implements Query<Lines> {}

    record Books(Optional<String> position) implements Query<Lines> {}

    /** Reads the index that version 1 adds, or else its table. */
    record Shelved(boolean indexed, Optional<String> position) implements Query<RowPage<Integer>> {}

    private Library() {}

    static Group<Entities<Member>> group(CompletionStage<?> delivered) {
        return Group.of(GROUP, machine()).handling(Notice.class, after(delivered));
    }

    static ShardedGroup<Entities<Member>> service(
            String name, StateMachine<Entities<Member>> machine, CompletionStage<?> delivered) {
        return ShardedGroup.of(name, machine, ShardSettings.ofShards(name.equals(RESHARDED) ? NEW_SHARDS : SHARDS))
                .handling(Notice.class, after(delivered));
    }

    /** Each attempt gets a copy, because one that is abandoned cancels its stage. */
    private static EffectHandler<Notice> after(CompletionStage<?> delivered) {
        return (notice, delivery) -> delivered.toCompletableFuture().copy();
    }

    /** The definition for {@code restore --shards}. */
    static ShardedGroup<Entities<Member>> resharded() {
        return service(RESHARDED, machine(), new CompletableFuture<>());
    }

    static StateMachine<Entities<Member>> machine() {
        return withIndex(number -> number);
    }

    /** Version 1, which indexes the shelves. The function must return its argument, if it returns. */
    static StateMachine<Entities<Member>> withIndex(UnaryOperator<Integer> indexed) {
        Index<Integer, Integer> index = SHELF.index("number", indexed).addedIn(1);
        return firstVersion()
                .index(index)
                .pagingRows(
                        Shelved.class,
                        query -> (query.indexed ? index.all() : SHELF.all())
                                .limitedTo(KeyRange.LIMIT_MAX)
                                .continuingAt(query.position),
                        (page, query) -> page)
                .version(1)
                .build();
    }

    static EntityBuilder<Member> firstVersion() {
        EntityBuilder<Book> books = Entities.startingFrom(new Book(0), Lend.class, Lend::book)
                .index(BY_DEMAND)
                .on(Lend.class, Library::lend)
                .paging(
                        Books.class,
                        query -> KeyRange.all().limitedTo(PAGE_ROWS).continuingAt(query.position),
                        (page, query) -> new Lines(
                                page.entries().stream().map(Page.Entry::key).toList(), page.next()));
        return Entities.startingFrom(new Member(Map.of()), ForMember.class, ForMember::member)
                .table(LOANS)
                .table(SHELF)
                .index(BY_FEE)
                .index(BY_HOLD)
                .onRows(Borrow.class, Library::borrow)
                .onAnswer(Lend.class, Library::answered)
                .onRows(Shelve.class, (member, rows, shelve, meta) -> {
                    IntStream.range(shelve.from, shelve.until)
                            .forEach(
                                    number -> rows.put(SHELF, Integer.toString(1_000 + number), number + shelve.shift));
                    return Applied.of(member);
                })
                .on(Leave.class, (member, leave, meta) -> Applied.of(member).delete())
                .pagingRows(
                        AllRows.class, query -> query.listing.range(query.position), (page, query) -> Lines.of(page))
                .answeringRows(
                        OwnRows.class,
                        query -> REGULAR,
                        (member, rows, query) -> Lines.of(rows.page(query.listing.range(query.position))))
                .emitting(Notice.class)
                .kind("books", books)
                .publishing(Event.class, Duration.ofDays(7), 1 << 20);
    }

    private static Applied<Member, Long> borrow(Member member, Rows rows, Borrow borrow, Meta meta) {
        Lend lend = borrow.lend;
        rows.put(LOANS, lend.loan, new Loan(lend.hold, borrow.fee, meta.time(), Optional.empty()));
        Map<String, String> books = new TreeMap<>(member.books);
        books.put(lend.loan, lend.book);
        Applied<Member, Long> result = Applied.of(new Member(books), meta.index())
                .schedule("lapse", Duration.ofDays(365), new Leave(borrow.member));
        return (lend.hold == Hold.REQUEST ? result.emit(lend.loan, new Notice()) : result).request(lend.loan, lend);
    }

    private static Applied<Book, Lent> lend(Book book, Lend lend, Meta meta) {
        Applied<Book, Lent> result = lend.book.equals(MISSING)
                ? Applied.rejectedWith(book, new Missing(lend.book))
                : Applied.of(new Book(book.demand + 1), new Lent(lend.book));
        return (lend.hold == Hold.ANSWER ? result.emit("answer/" + lend.loan, new Notice()) : result)
                .publish(new Event(lend.loan + " requested"));
    }

    private static Applied<Member, Void> answered(Member member, Rows rows, Lend lend, Answer<Lent> answer, Meta meta) {
        Loan loan = rows.find(LOANS, lend.loan).orElseThrow();
        String text = String.valueOf(answer.accepted() ? answer.reply() : answer.rejection());
        rows.put(LOANS, lend.loan, new Loan(loan.hold, loan.fee, loan.since, Optional.of(text)));
        return Applied.of(member).publish(new Event(lend.loan + " " + text));
    }
}
