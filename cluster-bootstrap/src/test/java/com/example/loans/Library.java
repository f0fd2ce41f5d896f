package com.example.loans;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.Done;

/** The third release, whose commands and loans have a number of days in place of a term. */
public final class Library {
    private Library() {}

    public sealed interface Change {}

    public record Lend(String book, String reader, int days) implements Change, Command<Loan>, Rejects<Loan> {}

    public record Expire(String book) implements Change, Command<Done> {}

    public record Ping() implements Query<Done> {}

    public record Loan(String reader, int days) {}

    public record Lent(String book, Loan loan) {}

    public record Shelf(Map<String, Loan> loans) {}

    public static StateMachine<Shelf> machine() {
        return StateMachine.startingFrom(new Shelf(Map.of()))
                .on(Lend.class, (shelf, command, meta) -> lend(shelf, command))
                .on(Expire.class, (shelf, command, meta) -> Applied.of(shelf, Done.done()))
                .answering(Ping.class, (shelf, ping) -> Done.done())
                .emitting(Lent.class)
                .covering(Change.class, Ping.class);
    }

    private static Applied<Shelf, Loan> lend(Shelf shelf, Lend command) {
        Map<String, Loan> loans = new TreeMap<>(shelf.loans());
        Loan loan = new Loan(command.reader(), command.days());
        Loan earlier = loans.putIfAbsent(command.book(), loan);
        if (earlier != null) {
            return Applied.rejectedWith(shelf, earlier);
        }
        return Applied.of(new Shelf(loans), loan)
                .schedule(command.book(), Duration.ofDays(1), new Expire(command.book()))
                .emit(command.book(), new Lent(command.book(), loan));
    }
}
