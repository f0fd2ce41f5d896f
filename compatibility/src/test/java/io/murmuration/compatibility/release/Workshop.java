package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;

import io.murmuration.AttemptLimit;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.Table;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The machine of the released failures and repairs, in two versions. Its names are in the stored data, so never change
 * them.
 */
final class Workshop {
    static final String GROUP = "workshop";

    /** Begins the text of a {@link Note} whose fold throws, and of a {@link Job} that fails, while it is broken. */
    static final String FRAGILE = "fragile";

    private static final String KEY = "bench";
    private static final Table<String> PARTS = Table.of("parts", String.class);
    private static final Table<String> SCRAP = Table.of("scrap", String.class);

    volatile boolean broken;

    record Bench(List<String> notes) {}

    sealed interface Change {}

    record Note(String text) implements Change, Command<Void> {}

    /** Sets a timer that is due at once. */
    record Defer(String key, Change next) implements Change, Command<Void> {}

    /** Emits a {@link Job}. All have the same key, which has room for one. */
    record Order(String text) implements Change, Command<Void> {}

    /** Emits a {@link Hopeless} and an {@link Echo}. */
    record Experiment() implements Change, Command<Void> {}

    record Job(String text) {}

    record Hopeless() {}

    /** An effect that its handler returns as the result. */
    record Echo() implements Change, Command<Void> {}

    record Read() implements Query<Bench> {}

    record Sorted() implements Query<RowPage<String>> {}

    static List<String> notesOf(GroupClient client) {
        return join(client.query(new Read())).notes;
    }

    /** The notes in the order of their index. */
    static List<String> sortedNotesOf(GroupClient client) {
        return join(client.query(new Sorted())).values();
    }

    Group<Entities<Bench>> firstVersion() {
        return group(builder(text -> text, List.of(PARTS, SCRAP)));
    }

    Group<Entities<Bench>> secondVersion() {
        return secondVersion(text -> text);
    }

    /** Has an upgrade command, and drops a table. */
    Group<Entities<Bench>> secondVersion(UnaryOperator<String> sortKey) {
        return group(builder(sortKey, List.of(PARTS))
                .droppingTable("scrap")
                .version(2, (_, _) -> new Note(FRAGILE + " upgrade")));
    }

    private Group<Entities<Bench>> group(EntityBuilder<Bench> builder) {
        return Group.of(GROUP, builder.build())
                .handling(Job.class, (job, _) -> perform(job))
                .handling(Echo.class, (echo, _) -> CompletableFuture.completedFuture(echo))
                .handling(
                        Hopeless.class,
                        (_, _) -> CompletableFuture.failedFuture(new IllegalStateException("It never succeeds.")),
                        new AttemptLimit<>(1, (_, _) -> new Note("given up")));
    }

    private CompletionStage<?> perform(Job job) {
        return broken && job.text.startsWith(FRAGILE)
                ? CompletableFuture.failedFuture(new IllegalStateException("The receiver is broken."))
                : CompletableFuture.completedFuture(new Note(job.text));
    }

    private EntityBuilder<Bench> builder(UnaryOperator<String> sortKey, List<Table<String>> tables) {
        Index<String, String> byText = PARTS.index("text", sortKey);
        EntityBuilder<Bench> builder = Entities.startingFrom(new Bench(List.of()), Change.class, _ -> KEY);
        for (Table<String> table : tables) {
            builder = builder.table(table);
        }
        return builder.index(byText)
                .limitingEffects(10, 1 << 20)
                .onRows(Note.class, (bench, rows, note, _) -> {
                    if (broken && note.text.startsWith(FRAGILE)) {
                        throw new IllegalStateException("The fold is broken.");
                    }
                    tables.forEach(table -> rows.put(table, note.text, note.text));
                    return Applied.of(new Bench(Stream.concat(bench.notes.stream(), Stream.of(note.text))
                            .toList()));
                })
                .on(
                        Defer.class,
                        (bench, defer, _) ->
                                Applied.of(bench).schedule(defer.key, Duration.ZERO, (Command<?>) defer.next))
                .on(Order.class, (bench, order, _) -> Applied.of(bench).emit("jobs", new Job(order.text)))
                .on(
                        Experiment.class,
                        (bench, _, _) -> Applied.of(bench)
                                .emit("hopeless", new Hopeless())
                                .emit("echo", new Echo()))
                .on(Echo.class, (bench, _, _) -> Applied.of(bench).schedule("echo", Duration.ZERO, new Note("echoed")))
                .answering(Read.class, _ -> KEY, (bench, _) -> bench)
                .pagingRows(Sorted.class, _ -> byText.all(), (page, _) -> page)
                .emitting(Job.class)
                .emitting(Hopeless.class)
                .emitting(Echo.class);
    }
}
