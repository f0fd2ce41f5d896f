package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.PartNames;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.placement.PlacementMachine;
import io.murmuration.sharding.shard.ShardGroups;
import io.murmuration.testkit.ProductionCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Pins the names of the libraries' classes that are stored, hashed, sent or configured. Most are internal, so the API
 * gate would let them be renamed or moved. A new name fails too, until it is listed.
 */
@Tag("extended")
@Tag("cpu")
final class StoredNamesTest {
    private static final Path PINNED = Path.of("src/test/stored-names.txt");
    private static final Pattern CLASS_NAME = Pattern.compile("io\\.murmuration(\\.[a-z]+)*\\.[A-Z][\\w$]*");

    record Add(String key) implements Command<Long> {}

    record Count(long value) {}

    record ListCounts(KeyRange range) implements Query<Page<Count>> {}

    record ListRows() implements Query<RowPage<Count>> {}

    @Test
    void theEncodedTypesAndTheirPartsHaveThePinnedNames() throws IOException {
        StateMachine<Entities<Count>> everyFeature = Entities.startingFrom(new Count(0), Add.class, Add::key)
                .partitionedAt('/')
                .calling(Add.class, ListCounts.class)
                .droppingTable("dropped")
                .on(Add.class, (count, add, meta) -> Applied.of(count, count.value()))
                .onAnswer(Add.class, (count, rows, add, answer, meta) -> Applied.of(count))
                .table(Table.of("counts", Count.class))
                .paging(ListCounts.class, ListCounts::range, (page, query) -> page)
                .pagingRows(
                        ListRows.class, query -> Table.of("counts", Count.class).all(), (page, query) -> page)
                .emitting(Add.class)
                .publishing(Count.class, Duration.ofHours(1), 1 << 20)
                .build();
        StateMachine<?> shard = ShardGroups.machinesOf(ShardedGroup.of("names", everyFeature, new ShardSettings(2, 3)))
                .apply(0);
        Map<String, Set<String>> parts = new TreeMap<>();
        for (StateMachine<?> machine : List.of(shard, PlacementMachine.MACHINE)) {
            Codec codec = ProductionCodec.of(machine);
            Stream.concat(codec.types().stream(), codec.typeParts().stream())
                    .filter(name -> !PartNames.isForm(name))
                    .forEach(announced -> {
                        String[] halves = announced.split("#", 2);
                        namesIn(halves[0])
                                .forEach(type -> parts.computeIfAbsent(type, any -> new TreeSet<>())
                                        .add(halves.length > 1 ? halves[1] : ""));
                    });
        }
        requirePinned(
                "encoded",
                parts.keySet().stream()
                        .map(type -> type + String.join(" ", parts.get(type)))
                        .toList());
    }

    @Test
    void theResourcesHoldThePinnedNames() throws IOException {
        Set<String> names = new TreeSet<>();
        Path framework = Release.CHECKOUT.resolve("framework");
        try (Stream<Path> top = Files.list(Release.CHECKOUT);
                Stream<Path> parts = Files.list(framework)) {
            for (Path root : Stream.concat(top, parts)
                    .map(module -> module.resolve("src/main/resources"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(root)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        namesIn(Files.readString(file, StandardCharsets.ISO_8859_1))
                                .forEach(names::add);
                    }
                }
            }
        }
        requirePinned("configured", List.copyOf(names));
    }

    @Test
    void everyPinnedClassExists() throws Exception {
        // The Spring Boot starter is built, but not on this class path.
        Path classes = Release.locationOf(getClass()).resolveSibling("classes");
        Path starter = Release.CHECKOUT
                .resolve("spring-boot-starter")
                .resolve(Release.CHECKOUT.resolve("compatibility").relativize(classes));
        Stream<String> missing = namesIn(Files.readString(PINNED))
                .map(name -> name.replace('.', '/') + ".class")
                .filter(file -> getClass().getResource("/" + file) == null)
                .filter(file -> Files.notExists(starter.resolve(file)));
        assertThat(missing).isEmpty();
        assertThat(namesIn(Files.readString(PINNED))).contains(SystemCommand.FEED_TYPE);
    }

    private static Stream<String> namesIn(String text) {
        return CLASS_NAME
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .filter(name -> !name.startsWith(StoredNamesTest.class.getName()));
    }

    private static void requirePinned(String section, List<String> found) throws IOException {
        List<String> pinned = Files.readAllLines(PINNED).stream()
                .dropWhile(line -> !line.equals("[" + section + "]"))
                .skip(1)
                .takeWhile(line -> !line.isEmpty())
                .toList();
        Stream<String> gone =
                pinned.stream().filter(line -> !found.contains(line)).map(line -> "gone: " + line);
        Stream<String> added =
                found.stream().filter(line -> !pinned.contains(line)).map(line -> "new: " + line);
        assertThat(Stream.concat(gone, added))
                .as("Restore each name that is gone, and add each new one to [%s] in %s.", section, PINNED)
                .isEmpty();
    }
}
