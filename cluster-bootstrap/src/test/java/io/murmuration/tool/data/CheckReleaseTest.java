package io.murmuration.tool.data;

import static io.murmuration.tool.data.Diaries.FIRST;
import static io.murmuration.tool.data.Diaries.PAGES;
import static io.murmuration.tool.data.Diaries.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.Group;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.codec.SerializationSettings;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.ReplayTestKit;
import io.murmuration.tool.data.Diaries.Page;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Each edit of an application gets its verdict, against backups with and without a description. */
@Tag("extended")
final class CheckReleaseTest extends DataFiles {

    private static final ClassLoader LOADER = CheckReleaseTest.class.getClassLoader();

    /** Serves all releases that need no configuration. */
    @AutoClose("terminate")
    private static final ActorSystem<Void> SYSTEM =
            ActorSystem.create(Behaviors.empty(), "releases", SerializationSettings.of(LOADER));

    @ParameterizedTest
    @ValueSource(ints = {6, 7})
    void judgesTablesKindsAndIndices(int level) throws IOException {
        Path backup = filled(FIRST, 3, level).backUp(next());
        expect(Diaries.first(), backup);
        expect(Diaries.renamed(), backup);
        expect(
                Diaries.lowerCase(),
                backup,
                level == 7 ? "needs a step: .*rebuild-index pages.text" : "breaking: .*pages.text.*addedIn");
        expect(
                Diaries.diaries().table(PAGES).kind("clocks", Diaries.clocks()).build(),
                backup,
                level == 7 ? "safe: The index pages.text is removed" : "breaking: .*pages.text.*removedIn");
        expect(
                Diaries.with(PAGES, Page::text)
                        .index(PAGES.index("twice", page -> page.text().repeat(2)))
                        .version(1)
                        .build(),
                backup,
                "needs a step: .*block the index pages.twice.* has 1,.*row p1 of pages",
                "safe: The machine version rises from 0 to 1",
                "safe: The index pages.twice is new");
        assertThat(lines(Diaries.withoutAlias(), backup))
                .anyMatch(line -> line.matches("breaking: The table pages .*formerly.*"))
                .noneMatch(line -> line.contains("is empty"));
        assertThat(lines(
                        Diaries.clocks()
                                .kind("clocks", Diaries.diaries().table(PAGES))
                                .build(),
                        backup))
                .anyMatch(line -> line.matches("breaking: .*first kind.*"));
        assertThat(lines(Diaries.diaries().table(PAGES).build(), backup))
                .anyMatch(line -> line.matches("breaking: This release cannot read timers.*hall.*"));
    }

    @Test
    void judgesDropsMigrationsAndFeeds() throws IOException {
        Path backup = filled(FIRST, 0, 7).backUp(next());
        assertThat(lines(Diaries.dropping(), backup))
                .anyMatch(line -> line.startsWith("needs a step: The kind clocks is dropped"))
                .noneMatch(line -> line.startsWith("breaking"));
        try (Application next = Diaries.start(publishing(2), next(), Diaries.MIGRATION)) {
            assertLines(next, backup, "needs a step: .*Diary goes from version 1 to 2", "safe: The feed is new");
            Path later = filled(next, 0, 7).backUp(next());
            assertLines(
                    FIRST,
                    later,
                    "breaking: The data has version 2",
                    "breaking: .*values of the first kind.*\"ann\"",
                    "needs a step: The feed is removed",
                    "needs a step: The initial entity .* cannot read");
            assertThat(lines(publishing(1), later)).anyMatch(line -> line.startsWith("needs a step: The feed changes"));
        }
    }

    @Test
    void aReleaseMustKeepTheCommandOfAPendingUpgrade() throws IOException {
        FoldedService service = filled(new Application(Diaries.upgrading(), LOADER, SYSTEM), 0, 7);
        service.failUpgrade(0);
        Path backup = service.backUp(next());

        expect(Diaries.upgrading(), backup, "needs a step: The upgrade from machine version 0 to 1 .*It has a bug");
        expect(Diaries.with(PAGES, Page::text).version(1).build(), backup, "breaking: .*would skip it");
    }

    private static StateMachine<?> publishing(int days) {
        return Diaries.with(PAGES, Page::text)
                .publishing(Page.class, Duration.ofDays(days), 1 << 20)
                .build();
    }

    record Wind(String clock, int turns, Optional<String> note) implements Command<Long> {}

    record Clock(long alarms) {}

    @Test
    void judgesFieldsEvenIfTheBackupHasNoSuchValue() throws IOException {
        var machine = Diaries.diaries()
                .table(PAGES)
                .index(PAGES.index("text", Page::text))
                .kind(
                        "clocks",
                        Entities.startingFrom(new Clock(0), Wind.class, Wind::clock)
                                .on(Wind.class, (clock, wind, meta) -> Applied.of(clock, 0L)))
                .build();
        String alias = Aliases.PATH + ".\"" + getClass().getName() + "\"=" + Diaries.class.getName();
        try (Application next = Diaries.start(machine, next(), alias)) {
            String required = "breaking: .*Wind, turns is new";
            String widened = "safe: .*Clock, alarms changes from int to long";
            String optional = "safe: .*Wind, note is new";
            assertLines(
                    next,
                    new FoldedService(FIRST, layout(0), new Random(1)).backUp(next()),
                    required,
                    widened,
                    optional);
            assertLines(next, filled(FIRST, 0, 7).backUp(next()), required, "breaking: .*timers", widened, optional);
            assertLines(
                    FIRST,
                    new FoldedService(next, layout(0), new Random(1)).backUp(next()),
                    "breaking: .*turns is removed",
                    "needs a step: .*from long to int",
                    "needs a step: .*note is removed");
        }
    }

    @Test
    void aReleaseThatIgnoresAStoredFieldIsBreaking() throws IOException {
        var machine = Diaries.diaries()
                .table(Table.of("pages", SchemaMoveTest.Page.class))
                .kind("clocks", Diaries.clocks())
                .build();
        String alias = Aliases.PATH + ".\"" + SchemaMoveTest.class.getName() + "\"=" + Diaries.class.getName();
        try (Application earlier = Diaries.start(machine, next(), alias)) {
            assertLines(
                    earlier,
                    filled(FIRST, 0, 7).backUp(next()),
                    "breaking: .*Page may have fields.*accept-dropped-fields",
                    "needs a step: .*Page changes",
                    "needs a step: This release reads values of the table pages as other values",
                    "safe: The index pages.text is removed");
        }
    }

    record Note() implements Command<Page> {}

    @Test
    void decodesAPlainStateAndItsPendingValues() throws IOException {
        Page page = new Page("a");
        var machine = StateMachine.startingFrom(page)
                .on(
                        Note.class,
                        (state, note, meta) ->
                                Applied.of(page, page).emit("out", page).publish(page))
                .emitting(Page.class)
                .publishing(Page.class, Duration.ofDays(1), 1 << 20)
                .covering(Note.class);
        try (Application plain = Diaries.start(machine)) {
            FoldedService service = new FoldedService(plain, layout(0), new Random(1));
            service.ask(0, "once", new Note());
            Path backup = service.backUp(next());
            assertLines(plain, backup);
            assertLines(FIRST, backup, "breaking: A group cannot change");
            assertLines(plain, filled(FIRST, 0, 7).backUp(next()), "breaking: A group cannot change");
            expect(
                    StateMachine.startingFrom(0L)
                            .fold(Wind.class, (state, wind) -> state)
                            .publishing(Clock.class, Duration.ofDays(1), 1 << 20)
                            .covering(Wind.class),
                    backup,
                    "breaking: .*read states",
                    "breaking: .*read pending effects",
                    "breaking: .*read replies",
                    "breaking: .*read events");
        }
    }

    @Test
    void retainedEventsMustFitTheTypeOfTheFeed() throws IOException {
        try (Application first = Diaries.start(feedOf(Integer.class))) {
            FoldedService service = new FoldedService(first, layout(0), new Random(1));
            service.ask(0, null, new Note());
            Path backup = service.backUp(next());

            assertThat(lines(feedOf(Long.class), backup)).noneMatch(line -> line.startsWith("breaking"));
            assertThat(lines(feedOf(Short.class), backup)).anyMatch(line -> line.matches("breaking: .*read events.*"));
            assertThat(lines(feedOf(String.class), backup)).anyMatch(line -> line.matches("breaking: .*read events.*"));
        }
    }

    private static StateMachine<?> feedOf(Class<?> events) {
        Page page = new Page("a");
        return StateMachine.startingFrom(0) // Each release can thus decode an Integer.
                .on(Note.class, (state, note, meta) -> Applied.of(state, page).publish(100_000))
                .publishing(events, Duration.ofDays(1), 1 << 20)
                .covering(Note.class);
    }

    @Test
    void theCommandExitsWithTheWorstVerdict() throws IOException {
        Path backup = filled(FIRST, 0, 7).backUp(next());
        Map.of("first", "0 safe", "lowerCase", "6 step", "withoutAlias", "1 breaking")
                .forEach((release, expected) -> {
                    StringWriter out = new StringWriter();
                    int exit = new CommandLine(new CheckReleaseCommand())
                            .setOut(new PrintWriter(out))
                            .execute(
                                    backup.toString(),
                                    "--json",
                                    "--definition=" + Diaries.class.getName() + "." + release);
                    assertThat(exit + " "
                                    + JsonLines.tree("", out.toString())
                                            .path("verdict")
                                            .asText())
                            .isEqualTo(expected);
                });
        assertLines(FIRST, backup);
        expect(Group.of("other", Diaries.first()), backup, "breaking: .*would start empty");
        Path truncated = Files.write(next(), Arrays.copyOf(Files.readAllBytes(backup), 200));
        assertThatThrownBy(() -> assertLines(FIRST, truncated)).hasMessageContaining("is truncated");
    }

    @Test
    void theTestKitReturnsStepsAndFailsAtABreak() throws IOException {
        Path backup = filled(FIRST, 2, 7).backUp(next());
        ShardedGroup<?> service = FIRST.service(layout(2));
        // sample kit begins
        List<String> steps = ReplayTestKit.checkRelease(backup, service);
        assertThat(steps).isEmpty();
        // sample kit ends
        assertThatThrownBy(() -> ReplayTestKit.checkRelease(backup, FIRST.service(layout(3))))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("restore --shards");
        assertThat(ReplayTestKit.checkRelease(
                        filled(FIRST, 0, 7).backUp(next()), Group.of("purses", Diaries.lowerCase())))
                .singleElement()
                .asString()
                .contains("rebuild-index pages.text");
    }

    private static List<String> lines(StateMachine<?> machine, Path backup) throws IOException {
        return linesOf(new Application(machine, LOADER, SYSTEM), backup);
    }

    private static void expect(Object definition, Path backup, String... beginnings) throws IOException {
        assertLines(new Application(definition, LOADER, SYSTEM), backup, beginnings);
    }

    private static void assertLines(Application release, Path backup, String... beginnings) throws IOException {
        assertThat(linesOf(release, backup))
                .zipSatisfy(
                        List.of(beginnings),
                        (line, beginning) -> assertThat(line).matches(beginning + ".*"));
    }

    private static List<String> linesOf(Application release, Path backup) throws IOException {
        return CheckReleaseCommand.check(release, backup, null, line -> {}).lines().stream()
                .map(Object::toString)
                .toList();
    }
}
