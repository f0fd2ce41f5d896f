package io.murmuration.projection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An application with personal data, payments between entities, and timers. */
final class People {
    record Person(String name, long cents) {}

    sealed interface Change {
        String person();
    }

    record Rename(String person, String name) implements Change, Command<String> {}

    record Pay(String person, String to, long cents) implements Change, Command<Long> {}

    record Credit(String person, long cents) implements Change, Command<Void> {}

    record Remind(String person, Duration after) implements Change, Command<Void> {}

    record Forget(String person) implements Change, Command<Void> {}

    record Show(String person) implements Query<Person> {}

    private static final Table<String> NAMES = Table.of("names", String.class);

    static final ShardedGroup<Entities<Person>> SERVICE =
            ShardedGroup.of("people", machine(), ShardSettings.ofShards(4).withReplicationFactor(2));

    private People() {}

    static StateMachine<Entities<Person>> machine() {
        return builder().build();
    }

    static EntityBuilder<Person> builder() {
        return Entities.startingFrom(new Person("", 0), Change.class, Change::person)
                .table(NAMES)
                .index(NAMES.index("name", name -> name))
                .onRows(Rename.class, (person, rows, rename, meta) -> {
                    IntStream.range(0, 150).forEach(row -> rows.put(NAMES, "n" + row, rename.name()));
                    return Applied.of(new Person(rename.name(), person.cents()), rename.name());
                })
                .on(
                        Pay.class,
                        (person, pay, meta) -> Applied.of(
                                        new Person(person.name(), person.cents() - pay.cents()), meta.index())
                                .emit(pay.person(), new Credit(pay.to(), pay.cents())))
                .on(
                        Credit.class,
                        (person, credit, meta) ->
                                Applied.of(new Person(person.name(), person.cents() + credit.cents())))
                .on(
                        Remind.class,
                        (person, remind, meta) -> Applied.of(person)
                                .schedule("remind", remind.after(), new Rename(remind.person(), "reminded")))
                .on(Forget.class, (person, forget, meta) -> Applied.of(person).delete())
                .emitting(Credit.class)
                .answering(Show.class, Show::person, (person, show) -> person);
    }

    /** The files that have a text. Compression leaves one without repetitions as it is. */
    static List<String> filesWith(String text, Path folder) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, ISO_8859_1).contains(text)) {
                    found.add(folder.relativize(file).toString());
                }
            }
        } catch (NoSuchFileException | UncheckedIOException replacedMeanwhile) {
            return filesWith(text, folder);
        }
        return found;
    }
}
