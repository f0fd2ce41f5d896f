package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Calls and callers in the test kits. */
final class AtomicCommandsTest {
    // sample booking begins
    record Book(String booking, List<String> seats) implements Command<Void>, Rejects<Taken> {}

    record Take(String seat) implements Command<Void>, Rejects<Taken> {}

    record Taken(String seat) {}

    record Booking(List<String> seats) {
        Applied<Booking, Void> book(Rows rows, Book book, Meta meta) {
            if (!seats.isEmpty()) {
                return Applied.rejected(this, "This booking exists.");
            }
            book.seats().forEach(seat -> rows.call(new Take(seat)));
            return Applied.of(new Booking(book.seats()));
        }
    }

    record Seat(String holder) {
        Applied<Seat, Void> take(Take take, Meta meta) {
            return holder.isEmpty()
                    ? Applied.of(new Seat(meta.caller().orElse("box office")))
                    : Applied.rejectedWith(this, new Taken(take.seat()));
        }
    }

    static StateMachine<Entities<Booking>> machine() {
        var seats = Entities.startingFrom(new Seat(""), Take.class, Take::seat)
                .on(Take.class, Seat::take)
                .paging(Seats.class, Seats::range, (page, query) -> page);
        return Entities.startingFrom(new Booking(List.of()), Book.class, Book::booking)
                .partitionedAt('/') // the seat "gala/A1" belongs to the show "gala"
                .calling(Take.class, Seats.class)
                .onRows(Book.class, Booking::book)
                .answeringRows(Sold.class, Sold::show, (none, rows, sold) -> sold.count(rows))
                .kind("seats", seats)
                .rejectingOnException()
                .build();
    }
    // sample booking ends

    // sample sold begins
    record Seats(String show, Optional<String> next) implements Query<Page<Seat>> {
        KeyRange range() {
            return KeyRange.withPrefix(show + "/").continuingAt(next);
        }
    }

    record Sold(String show) implements Query<Integer> {
        int count(Rows rows) {
            int sold = 0;
            Optional<String> next = Optional.empty();
            do {
                Page<Seat> page = rows.query(new Seats(show, next));
                sold += page.entries().size();
                next = page.next();
            } while (next.isPresent());
            return sold;
        }
    }
    // sample sold ends

    private static Book book(String booking, String... seats) {
        return new Book(booking, List.of(seats));
    }

    @Test
    void aBookingTakesAllItsSeatsOrNone() {
        // sample test begins
        StateMachineTestKit.of(machine())
                .asCaller("ann")
                .given(new Book("gala/1", List.of("gala/A1", "gala/A2")))
                .when(new Book("gala/2", List.of("gala/A3", "gala/A2")))
                .thenRejectedWith(new Taken("gala/A2"))
                .and()
                .whenAsked(new Sold("gala"))
                .thenAnswer(2);
        // sample test ends
    }

    @Test
    void calledFoldsSeeTheCallerAndAQueryReadsAllPagesOfItsPartition() {
        var kit = StateMachineTestKit.of(ShardedGroup.of("shows", machine(), ShardSettings.ofShards(2)))
                .asCaller("ann")
                .given(book("gala/1", "gala/A"), book("galas/1", "galas/A"))
                .withoutCaller()
                .given(new Book(
                        "gala/2",
                        IntStream.range(0, 100).mapToObj(at -> "gala/B" + at).toList()));

        assertThat(kit.answer(new Sold("gala"))).isEqualTo(101);
        assertThat(kit.answer(new Seats("gala", Optional.empty())).entries())
                .map(seat -> seat.entity().holder())
                .startsWith("ann", "box office");
    }

    @Test
    void eachCallerHasItsOwnIdempotencyKeys() {
        var kit = StateMachineTestKit.of(machine());
        for (String caller : List.of("ann", "bob", "ann")) {
            kit = kit.asCaller(caller)
                    .when("k".repeat(256), book("gala/" + caller, "gala/A" + caller))
                    .thenSucceeded()
                    .and();
        }

        kit.whenAsked(new Sold("gala")).thenAnswer(2);
    }

    @Test
    void aCallIntoAnotherPartitionIsRefusedEvenWithinOneGroup() {
        var then = StateMachineTestKit.of(machine()).when(book("gala/1", "gala/A1", "opera/A1"));
        assertThatThrownBy(then::thenSucceeded).hasMessageContainingAll("another partition", "opera/A1");
        assertThat(then.state().size()).isZero();
    }

    @Test
    void aCalledPageMustBeWithinThePartition() {
        var kit = StateMachineTestKit.of(Entities.startingFrom(new Seat(""), Take.class, Take::seat)
                .partitionedAt('/')
                .calling(Query.class)
                .on(Take.class, Seat::take)
                .paging(Seats.class, seats -> KeyRange.withPrefix(seats.show()), (page, query) -> page)
                .answeringRows(Sold.class, sold -> "gala", (none, rows, sold) -> sold.count(rows))
                .build());
        kit.whenAsked(new Sold("gala/")).thenAnswer(0);
        for (String prefix : List.of("", "gala", "opera/")) {
            assertThatThrownBy(() -> kit.whenAsked(new Sold(prefix))).hasMessageContaining("another partition");
        }
    }

    // sample try begins
    record BookAny(String booking, List<String> choices) implements Command<Void> {}

    static Applied<Booking, Void> bookAny(Booking booking, Rows rows, BookAny any, Meta meta) {
        for (String seat : any.choices()) {
            if (rows.tryCall(new Take(seat)).accepted()) {
                return Applied.of(new Booking(List.of(seat)));
            }
        }
        return Applied.of(booking).schedule("again", Duration.ofMinutes(1), any);
    }
    // sample try ends

    record Forward(String booking, BookAny any) implements Command<Void> {}

    private static ShardedTestKit<Entities<Booking>> shows(Rows.Fold<Booking, BookAny, Void> fold) {
        var seats = Entities.startingFrom(new Seat(""), Take.class, Take::seat).on(Take.class, Seat::take);
        var agents = Entities.startingFrom(0, Forward.class, Forward::booking)
                .on(Forward.class, (count, forward, meta) -> Applied.of(count).emit("out", forward.any()));
        var machine = Entities.startingFrom(new Booking(List.of()), BookAny.class, BookAny::booking)
                .partitionedAt('/')
                .calling(Take.class)
                .emitting(BookAny.class)
                .onRows(BookAny.class, fold)
                .kind("seats", seats)
                .kind("agents", agents)
                .build();
        return StateMachineTestKit.of(ShardedGroup.of("shows", machine, ShardSettings.ofShards(2)))
                .given(new Take("gala/A"), new Forward("agent", new BookAny("gala/1", List.of("gala/A", "gala/B"))))
                .deliverAll()
                .passing(Duration.ofSeconds(1));
    }

    @Test
    void aSentCommandGoesOnAfterATriedCallAndIsKeptAfterAnother() {
        assertThat(shows(AtomicCommandsTest::bookAny).states())
                .anyMatch(state -> state.find("gala/1").equals(Optional.of(new Booking(List.of("gala/B")))));

        assertThatThrownBy(() -> shows((booking, rows, any, meta) ->
                        Applied.of(rows.call(new Take("gala/A")).accepted() ? booking : new Booking(any.choices()))))
                .hasMessageContainingAll("BookAny", "Rows.tryCall");
    }

    record Resize(String key, int chars, List<String> others) implements Command<Void> {}

    @Test
    void calledEntitiesCountTowardTheLimitsInBytes() {
        var kit = StateMachineTestKit.of(Entities.startingFrom("", Resize.class, Resize::key)
                .calling(Resize.class)
                .onRows(Resize.class, (text, rows, resize, meta) -> {
                    resize.others().forEach(key -> rows.call(new Resize(key, resize.chars(), List.of())));
                    return Applied.of(meta.step() == 0 ? text : "x".repeat(resize.chars()));
                })
                .build());
        assertThatThrownBy(kit.when(new Resize("a", 1 << 20, List.of("b", "c", "d", "e")))::thenSucceeded)
                .hasMessageContaining("writes more than 4,194,304 bytes");
        assertThatThrownBy(kit.given(new Resize("a", 1 << 16, List.of("b")))
                        .when(new Resize("a", 1 << 16, Collections.nCopies(64, "b")))::thenSucceeded)
                .hasMessageContaining("reads more than 4,194,304 bytes");
    }

    @Test
    void aRejectionThatTheCallingCommandDoesNotDeclareKeepsItsText() {
        StateMachineTestKit.of(Entities.startingFrom("", Resize.class, Resize::key)
                        .onRows(Resize.class, (text, rows, resize, meta) -> {
                            assertThat(rows.call(new Take("A")).rejection()).isEqualTo(new Taken("A"));
                            return Applied.of(text);
                        })
                        .kind(
                                "seats",
                                Entities.startingFrom(new Seat("bob"), Take.class, Take::seat)
                                        .on(Take.class, Seat::take)
                                        .calling(Take.class))
                        .build())
                .when(new Resize("a", 0, List.of()))
                .thenRejected("Taken[seat=A]");
    }

    @Test
    void aPlainStateSeesTheCallerButItsTimerDoesNot() {
        StateMachineTestKit.of(StateMachine.startingFrom("")
                        .on(
                                Take.class,
                                (all, take, meta) -> Applied.of(
                                                all + meta.caller().orElse("-"))
                                        .schedule("t", Duration.ofDays(1), take))
                        .covering(Take.class))
                .asCaller("ann")
                .when("key", new Take("A"))
                .and()
                .whenTimePasses(Duration.ofDays(1))
                .thenState("ann-"::equals);
    }

    @Test
    void aFoldMayNotModifyACommandThatItHasCalled() {
        var bookings = Entities.startingFrom(new Booking(List.of()), Book.class, Book::booking)
                .on(Book.class, (none, book, meta) -> Applied.of(new Booking(book.seats())));
        var reusing = Entities.startingFrom(0, Take.class, Take::seat)
                .kind("bookings", bookings)
                .calling(Book.class)
                .onRows(Take.class, (none, rows, take, meta) -> {
                    List<String> buffer = new ArrayList<>(List.of(take.seat()));
                    rows.call(new Book("1", buffer));
                    buffer.clear();
                    return Applied.of(none);
                })
                .build();
        assertThatThrownBy(() -> StateMachineTestKit.of(reusing).given(new Take("A1")))
                .hasStackTraceContaining("has modified the called Book");
    }
}
