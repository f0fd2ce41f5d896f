package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;

import io.murmuration.Feed;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.compatibility.release.SurveyedShelves.Book;
import io.murmuration.compatibility.release.SurveyedShelves.Books;
import io.murmuration.compatibility.release.SurveyedShelves.Borrow;
import io.murmuration.compatibility.release.SurveyedShelves.Put;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.projection.JdbcProjection;
import io.murmuration.projection.Projection;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.sql.DataSource;

/** A group of one member with what 0.4.0 has added to documents and metrics: kinds, rows, requests and a feed. */
final class SurveyedShelves {
    static final String GROUP = "shelves";

    private static final Table<Book> BOOKS = Table.of("books", Book.class);

    /** An export needs a tag to show that the map is sorted. */
    record Shelf(Map<String, Integer> sizes) {}

    record Book(String title) {}

    sealed interface Change {
        String shelf();
    }

    record Put(String shelf, String title) implements Change, Command<Book>, Rejects<Book> {}

    /** Leaves a timer, one that is set aside, and an effect with a request behind it. */
    record Lend(String shelf) implements Change, Command<Void> {}

    record Borrow(String reader) implements Command<Integer> {}

    record Books(boolean descending, Optional<String> next) implements Query<RowPage<Book>> {
        RowRange<Book> range() {
            return (descending ? BOOKS.all().descending() : BOOKS.all())
                    .limitedTo(1)
                    .continuingAt(next);
        }
    }

    private SurveyedShelves() {}

    static StateMachine<Entities<Shelf>> machine() {
        return builder().build();
    }

    /** Two shelves get two books each, and "top" has pending work. The feed has dropped its first event. */
    static Replica<?> start(MurmurationNode node, String member) {
        Replica<?> shelves = start(node, member, machine());
        for (String shelf : List.of("low", "top")) {
            List.of("a", "b")
                    .forEach(title -> join(shelves.ask(shelf + title, new Put(shelf, title), FixtureNode.TIMEOUT)));
        }
        join(shelves.ask(new Lend("top")));
        join(shelves.ask(new Borrow("ann")));
        return shelves;
    }

    private static Replica<?> start(MurmurationNode node, String member, StateMachine<?> machine) {
        Group<?> group = Group.of(GROUP, machine).handling(Card.Notice.class, Card::hold);
        return Murmuration.get(node.system()).host().create(group, List.of(member), List::of);
    }

    /** The function of the new index throws, so its build never ends. */
    static Replica<?> restartWithIndex(MurmurationNode node, String member) {
        join(Murmuration.get(node.system()).stop(GROUP));
        Index<Book, Integer> byNumber = BOOKS.index("number", book -> Integer.parseInt(book.title));
        return start(
                node, member, builder().index(byNumber.addedIn(1)).version(1).build());
    }

    /** Its database refuses connections, so it lags and has a failure to report. */
    static Projection project(GroupClient shelves, String name) {
        DataSource down = (DataSource) Proxy.newProxyInstance(
                Book.class.getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                    throw new SQLException("refused");
                });
        return JdbcProjection.of(name, Feed.of(shelves, Book.class), down)
                .onEvent((connection, event) -> {})
                .onState((connection, state) -> {})
                .onReset((connection, shard) -> {})
                .start();
    }

    private static EntityBuilder<Shelf> builder() {
        return Entities.startingFrom(new Shelf(Map.of()), Change.class, Change::shelf)
                .table(BOOKS)
                .onRows(Put.class, SurveyedShelves::put)
                .on(
                        Lend.class,
                        (shelf, lend, meta) -> Applied.of(shelf)
                                .schedule("distant", Duration.ofDays(1), lend)
                                .schedule("aside", Duration.ZERO, new Put(lend.shelf, ""))
                                .emit("loan", new Card.Notice("", ""))
                                .request("loan", new Borrow("ann")))
                .onAnswer(Borrow.class, (shelf, rows, borrow, answer, meta) -> Applied.of(shelf))
                .pagingRows(Books.class, Books::range, (page, books) -> page)
                .emitting(Card.Notice.class)
                .kind(
                        "readers",
                        Entities.startingFrom(0, Borrow.class, Borrow::reader)
                                .fold(Borrow.class, (loans, borrow) -> loans + 1))
                .publishing(Book.class, Duration.ofDays(1), 4_096);
    }

    private static Applied<Shelf, Book> put(Shelf shelf, Rows rows, Put put, Meta meta) {
        Book book = new Book(put.title);
        if (rows.find(BOOKS, put.title).isPresent()) {
            return Applied.rejectedWith(shelf, book);
        }
        rows.put(BOOKS, put.title, book);
        return Applied.of(new Shelf(new TreeMap<>(Map.of("width", 1))), book)
                .publish(new Book(put.title.repeat(1_200)));
    }
}
