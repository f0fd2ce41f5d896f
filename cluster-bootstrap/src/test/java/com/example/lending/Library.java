package com.example.lending;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.Done;

/** The second release, which has moved, and renamed a command, a component and a constant. */
public final class Library {
    private Library() {}

    public sealed interface Change {}

    public record Borrow(String book, String member, Term term) implements Change, Command<Loan>, Rejects<Loan> {}

    public record Expire(String book) implements Change, Command<Done> {}

    public record Ping() implements Query<Done> {}

    public enum Term {
        BRIEF,
        LONG
    }

    public record Loan(String reader, Term term) {}

    public record Lent(String book, Loan loan) {}

    public record Shelf(Map<String, Loan> loans) {}

    public static StateMachine<Shelf> machine() {
        return StateMachine.startingFrom(new Shelf(Map.of()))
                .on(Borrow.class, (shelf, command, meta) -> lend(shelf, command))
                .on(Expire.class, (shelf, command, meta) -> Applied.of(shelf, Done.done()))
                .answering(Ping.class, (shelf, ping) -> Done.done())
                .emitting(Lent.class)
                .covering(Change.class, Ping.class);
    }

    private static Applied<Shelf, Loan> lend(Shelf shelf, Borrow command) {
        Map<String, Loan> loans = new TreeMap<>(shelf.loans());
        Loan loan = new Loan(command.member(), command.term());
        Loan earlier = loans.putIfAbsent(command.book(), loan);
        if (earlier != null) {
            return Applied.rejectedWith(shelf, earlier);
        }
        return Applied.of(new Shelf(loans), loan)
                .schedule(command.book(), Duration.ofDays(1), new Expire(command.book()))
                .emit(command.book(), new Lent(command.book(), loan));
    }
}
