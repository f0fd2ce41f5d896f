package io.murmuration.tool.data;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An application with two kinds, rows, indices, timers, requests and events. */
final class Purses {
    record Purse(long cents, int answers) {}

    record Note(String text, Map<String, Integer> sorted) {}

    record Paid(long cents) {}

    sealed interface Change {
        String purse();
    }

    record Pay(String purse, String shop, long cents, String note) implements Change, Command<List<Long>> {}

    record Later(String purse, String name, long millis) implements Change, Command<Void> {}

    record Refund(String purse) implements Change, Command<Void> {}

    /** Adds many rows, or with none deletes the entity. */
    record Scribble(String purse, int notes) implements Change, Command<Void> {}

    record Till(List<Long> takings) {}

    sealed interface Sale {
        String shop();
    }

    record Take(String shop, long cents) implements Sale, Command<Long> {}

    static final Table<Note> NOTES = Table.of("notes", Note.class);

    private Purses() {}

    static StateMachine<Entities<Purse>> machine() {
        return Entities.startingFrom(new Purse(0, 0), Change.class, Change::purse)
                .table(NOTES)
                .index(NOTES.index("text", Note::text))
                .onRows(Pay.class, (purse, rows, pay, meta) -> {
                    rows.put(NOTES, "n" + pay.cents(), new Note(pay.note(), new TreeMap<>(Map.of("b/~", 1, "a", 2))));
                    return Applied.of(new Purse(purse.cents() - pay.cents(), purse.answers()), List.of(pay.cents()))
                            .request(pay.purse(), new Take(pay.shop(), pay.cents()))
                            .publish(new Paid(pay.cents()));
                })
                .onAnswer(
                        Take.class,
                        (purse, rows, take, answer, meta) -> Applied.of(new Purse(purse.cents(), purse.answers() + 1)))
                .on(
                        Later.class,
                        (purse, later, meta) -> Applied.of(purse)
                                .schedule(later.name(), Duration.ofMillis(later.millis()), new Refund(later.purse())))
                .on(Refund.class, (purse, refund, meta) -> Applied.of(new Purse(purse.cents() + 1, purse.answers())))
                .onRows(Scribble.class, (purse, rows, scribble, meta) -> {
                    IntStream.range(0, scribble.notes())
                            .forEach(n -> rows.put(NOTES, "s" + n, new Note("s", Map.of())));
                    return scribble.notes() == 0 ? Applied.of(purse).delete() : Applied.of(purse);
                })
                .kind(
                        "tills",
                        Entities.startingFrom(new Till(List.of()), Sale.class, Sale::shop)
                                .on(
                                        Take.class,
                                        (till, take, meta) -> Applied.of(
                                                new Till(Stream.concat(till.takings().stream(), Stream.of(take.cents()))
                                                        .toList()),
                                                take.cents())))
                .publishing(Paid.class, Duration.ofDays(1), 1 << 20)
                .build();
    }
}
