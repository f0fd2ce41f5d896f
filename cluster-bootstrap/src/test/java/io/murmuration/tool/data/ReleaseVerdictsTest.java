package io.murmuration.tool.data;

import static io.murmuration.tool.data.Diaries.FIRST;
import static io.murmuration.tool.data.Diaries.PAGES;
import static io.murmuration.tool.data.Diaries.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.actor.cbor.Migrations;
import io.murmuration.codec.GroupCodec;
import io.murmuration.codec.SerializationSettings;
import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Payload;
import io.murmuration.data.release.ReleaseReport;
import io.murmuration.data.release.Rollback.Outlook;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TypeFingerprint;
import io.murmuration.machine.internal.TypeHistory;
import io.murmuration.tool.data.Diaries.Clock;
import io.murmuration.tool.data.Diaries.Diary;
import io.murmuration.tool.data.Diaries.Page;
import io.murmuration.tool.data.Diaries.Wind;
import io.murmuration.tool.data.Diaries.Write;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No edit that changes the meaning of data is safe, and a rollback is possible only if nothing new can be stored. */
@Tag("extended")
@SuppressWarnings("SameNameButDifferent") // two releases of a class have the same simple name
final class ReleaseVerdictsTest extends DataFiles {

    private static final ClassLoader LOADER = ReleaseVerdictsTest.class.getClassLoader();

    @AutoClose("terminate")
    private static final ActorSystem<Void> SYSTEM =
            ActorSystem.create(Behaviors.empty(), "verdicts", SerializationSettings.of(LOADER));

    private static StateMachine<?> withClocks(Clock initial, Function<Wind, String> key) {
        return withClocks(Entities.startingFrom(initial, Wind.class, key)
                .on(Wind.class, (clock, wind, meta) -> Applied.of(clock, 0L)));
    }

    private static StateMachine<?> withClocks(EntityBuilder<?> clocks) {
        return Diaries.diaries()
                .table(PAGES)
                .index(PAGES.index("text", Page::text))
                .kind("clocks", clocks)
                .build();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void reportsAChangedInitialEntityOfAnyKind(int shards) throws IOException {
        Path backup = filled(FIRST, shards, 8).backUp(next());
        assertLines(check(withClocks(new Clock(0), Wind::clock), backup));
        assertLines(
                check(withClocks(new Clock(1), Wind::clock), backup),
                "needs a step: The initial entity of the kind clocks changes from .*0.* to .*1");
        var diaries = Entities.startingFrom(new Diary(7), Write.class, Write::diary)
                .on(Write.class, (diary, write, meta) -> Applied.of(diary, 0L))
                .table(PAGES)
                .index(PAGES.index("text", Page::text))
                .kind("clocks", Diaries.clocks());
        assertLines(check(diaries.build(), backup), "needs a step: The initial entity of the first kind changes");
    }

    interface Rounding {
        record Clock(int alarms) {
            public Clock {
                alarms = alarms / 10 * 10;
            }
        }
    }

    interface Annotated {
        @JsonIgnoreProperties(ignoreUnknown = true)
        record Clock(int alarms) {}
    }

    private <C> ReleaseReport checkWithClock(C initial) throws IOException {
        var clocks = Entities.startingFrom(initial, Wind.class, Wind::clock)
                .on(Wind.class, (clock, wind, meta) -> Applied.of(clock, 0L));
        try (Application next = Diaries.start(withClocks(clocks), next(), alias(initial.getClass(), Clock.class))) {
            return check(next, filled(FIRST, 0, 8).backUp(next()));
        }
    }

    @Test
    void reportsAConstructorThatChangesStoredValues() throws IOException {
        assertLines(
                checkWithClock(new Rounding.Clock(0)),
                "needs a step: This release reads values of the kind clocks as other values.*loses alarms = 1");
    }

    record Route(List<String> stops, Set<String> tags) {}

    interface Sorting {
        record Route(List<String> stops, Set<String> tags) {
            public Route {
                stops = stops.stream().sorted().toList();
            }
        }
    }

    interface SortingTags {
        record Route(List<String> stops, Set<String> tags) {
            public Route {
                tags = new TreeSet<>(tags);
            }
        }
    }

    private <R> ReleaseReport checkWithRoute(R initial, Path backup) throws IOException {
        var routes = Entities.startingFrom(initial, Wind.class, Wind::clock)
                .on(Wind.class, (route, wind, meta) -> Applied.of(route, 0L));
        try (Application next = Diaries.start(withClocks(routes), next(), alias(initial.getClass(), Route.class))) {
            return check(next, backup);
        }
    }

    @Test
    void reportsAConstructorThatReordersAListButNotASet() throws IOException {
        List<String> stops = List.of("Ulm", "Bonn");
        var routes = Entities.startingFrom(new Route(List.of(), Set.of()), Wind.class, Wind::clock)
                .on(Wind.class, (route, wind, meta) -> Applied.of(new Route(stops, new LinkedHashSet<>(stops)), 0L));
        try (Application before = Diaries.start(withClocks(routes))) {
            Path backup = filled(before, 0, 8).backUp(next());

            assertThat(checkWithRoute(new SortingTags.Route(List.of(), Set.of()), backup)
                            .lines())
                    .noneMatch(line -> line.toString().contains("as other values"));
            assertLines(
                    checkWithRoute(new Sorting.Route(List.of(), Set.of()), backup),
                    "needs a step: This release reads .* as other values.*stops = Ulm at index 0");
        }
    }

    static class Tripled extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            return from < 2
                    ? ((ObjectNode) json).put("pages", 3 * json.get("pages").asLong())
                    : json;
        }
    }

    static final class Corrected extends Tripled {
        @Override
        public int currentVersion() {
            return 3;
        }
    }

    /** Its step for version 1 also runs for version 2. */
    static final class Unguarded extends Tripled {
        @Override
        public int currentVersion() {
            return 3;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            return super.transform(1, json);
        }
    }

    /** The release has recorded its samples with a diary of version 2, and another diary still has version 1. */
    private Path withBothVersions(Application release) throws IOException {
        Path first = filled(FIRST, 0, 8).backUp(next());
        FoldedService service = filled(release, 0, 8).restore(first);
        String facts = DeclaredSchema.FACTS + "~" + service.codec.releaseFacts();
        Stream.of(
                        service.shards.getFirst().schema().description(),
                        new SchemaChange(SchemaChange.Step.ADOPT, "", facts))
                .forEach(change -> service.fold(0, new Payload.SchemaChanged(change.text())));
        service.ask(0, null, new Diaries.Write("bo", "Tuesday"));
        return service.backUp(next());
    }

    private Application migratingWith(Class<?> migration) throws IOException {
        return Diaries.start(
                Diaries.first(),
                next(),
                Diaries.MIGRATION.replace(Diaries.Doubled.class.getName(), migration.getName()));
    }

    @Test
    void anEditedMigrationNeedsANewVersion() throws IOException {
        try (Application doubling = migratingWith(Diaries.Doubled.class);
                Application edited = migratingWith(Tripled.class);
                Application corrected = migratingWith(Corrected.class)) {
            Path backup = withBothVersions(doubling);

            assertLines(check(doubling, backup));
            assertLines(check(edited, backup), "breaking: The migration of .* reads version 1 differently.*to 3");
            assertLines(
                    check(corrected, backup),
                    "needs a step: The migration of .* goes from version 2 to 3",
                    "needs a step: The migration of .* reads version 1 differently.*correction");
        }
    }

    @Test
    void aReplicaRefusesAnEditedMigrationWithoutANewVersion() throws IOException {
        try (Application doubling = migratingWith(Diaries.Doubled.class);
                Application edited = migratingWith(Tripled.class);
                Application corrected = migratingWith(Corrected.class)) {
            Path backup = withBothVersions(doubling);

            assertThat(refusalsOf(doubling, backup)).isEmpty();
            assertThat(refusalsOf(corrected, backup)).isEmpty();
            assertThatThrownBy(() -> refusalsOf(edited, backup))
                    .hasMessageContainingAll("would misread", "reads version 1 differently");
        }
    }

    /** The release has run on all members, and has written nothing. */
    private Path idleUnder(Application release, Path backup) throws IOException {
        FoldedService service = filled(release, 0, 8).restore(backup);
        var schema = service.shards.getFirst().schema();
        service.fold(0, new Payload.SchemaChanged(schema.description().text()));
        service.fold(0, new Payload.SchemaChanged(schema.sampling().text()));
        assertThat(schema.sampling()).isNull();
        return service.backUp(next());
    }

    @Test
    void anEditIsRefusedAfterAReleaseThatHasWrittenNothingUntilThatIsRolledBack() throws IOException {
        try (Application doubling = migratingWith(Diaries.Doubled.class);
                Application edited = migratingWith(Tripled.class);
                Application corrected = migratingWith(Corrected.class)) {
            Path idle = idleUnder(doubling, filled(FIRST, 0, 8).backUp(next()));

            assertLines(check(doubling, idle));
            assertLines(check(edited, idle), "breaking: The migration of .* reads version 1 differently.*to 3");
            assertThatThrownBy(() -> refusalsOf(edited, idle)).hasMessageContaining("reads version 1 differently");
            assertThat(refusalsOf(doubling, idleUnder(corrected, idle))).isEmpty();
            assertThat(refusalsOf(edited, idleUnder(FIRST, idle))).isEmpty();
        }
    }

    @Test
    void aMigrationMayChangeForAVersionThatNoValueHas() throws IOException {
        try (Application doubling = migratingWith(Diaries.Doubled.class);
                Application edited = migratingWith(Tripled.class)) {
            Path backup = filled(doubling, 0, 8).backUp(next());

            assertLines(check(edited, backup));
            assertThat(refusalsOf(edited, backup)).isEmpty();
        }
    }

    @Test
    void aNewVersionMustNotRepeatTheFormerStep() throws IOException {
        try (Application doubling = migratingWith(Diaries.Doubled.class);
                Application unguarded = migratingWith(Unguarded.class)) {
            Path backup = filled(doubling, 0, 8).backUp(next());

            assertThatThrownBy(() -> refusalsOf(unguarded, backup)).hasMessageContaining("converts values twice");
            assertLines(
                    check(unguarded, backup),
                    "breaking: The migration of .* converts version 2 as if it were version 1",
                    "needs a step: The migration of .* goes from version 2 to 3");
        }
    }

    private static List<String> refusalsOf(Application release, Path backup) throws IOException {
        return filled(release, 0, 8).restore(backup).shards.getFirst().schema().refusals();
    }

    record Binder(Diaries.Diary first, Diaries.Diary second) {}

    /** Means five pages, which the inner migration then doubles. */
    static final class BuildsDiary extends Tripled {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            ((ObjectNode) json).putObject("second").put("pages", 5);
            return json;
        }
    }

    @Test
    void aValueThatAMigrationBuildsFromNodesIsReportedIfItIsMigratedAgain() throws IOException {
        Diaries.Diary empty = new Diaries.Diary(0);
        StateMachine<?> binders = Entities.startingFrom(
                        new Binder(empty, empty), Diaries.Write.class, Diaries.Write::diary)
                .on(
                        Diaries.Write.class,
                        (binder, write, meta) -> Applied.of(new Binder(new Diaries.Diary(1), empty), 0L))
                .kind("clocks", Diaries.clocks())
                .build();
        String outer = Migrations.PATH + ".\"" + Binder.class.getName() + "\"=\"" + BuildsDiary.class.getName() + "\"";
        try (Application first = Diaries.start(binders);
                Application second = Diaries.start(binders, next(), Diaries.MIGRATION + "\n" + outer)) {
            assertThat(check(second, filled(first, 0, 8).backUp(next())).lines())
                    .anyMatch(line ->
                            line.toString().matches(".*Binder builds a value of .*Diary from nodes.*putPOJO.*"));
        }
    }

    record Note(String text) {}

    interface AsUuid {
        record Note(UUID text) {}
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "order-2030-01-31-00001"})
    void reportsATextThatItsNewTypeWouldMisread(String text) throws IOException {
        var former = Entities.startingFrom(new Note("none"), Run.class, Run::id)
                .on(Run.class, (note, run, meta) -> Applied.of(new Note(text)));
        var service = new FoldedService(new Application(former.build(), LOADER, SYSTEM), layout(0), new Random(1));
        service.ask(0, "once", new Run("a"));
        Path backup = service.backUp(next());

        var machine = shelves(new AsUuid.Note(new UUID(0, 0)));
        try (Application next = Diaries.start(machine, next(), alias(AsUuid.Note.class, Note.class))) {
            assertLines(
                    check(next, backup),
                    "needs a step: In .*Note, text changes from String to UUID",
                    "needs a step: The initial entity",
                    "needs a step: This release reads values of the first kind as other values.*loses text = " + text);
        }
    }

    record Ring(String clock) implements Command<Clock> {}

    record RoundedRing(String clock) implements Command<Rounding.Clock> {}

    @Test
    void reportsAConstructorThatChangesEventsAndKeptReplies() throws IOException {
        var exact = Entities.startingFrom(0, Ring.class, Ring::clock)
                .on(
                        Ring.class,
                        (rings, ring, meta) -> Applied.of(1, new Clock(7)).publish(new Clock(7)))
                .publishing(Clock.class, Duration.ofDays(1), 1 << 20);
        var service = new FoldedService(new Application(exact.build(), LOADER, SYSTEM), layout(0), new Random(1));
        service.ask(0, "once", new Ring("hall"));
        var rounding = Entities.startingFrom(0, RoundedRing.class, RoundedRing::clock)
                .on(RoundedRing.class, (rings, ring, meta) -> Applied.of(1, new Rounding.Clock(7)))
                .publishing(Rounding.Clock.class, Duration.ofDays(1), 1 << 20);
        String aliases = alias(Rounding.Clock.class, Clock.class) + "\n" + alias(RoundedRing.class, Ring.class);

        try (Application next = Diaries.start(rounding.build(), next(), aliases)) {
            assertThat(check(next, service.backUp(next())).lines())
                    .map(Object::toString)
                    .anyMatch(line -> line.startsWith("needs a step: This release reads events as other"))
                    .anyMatch(line -> line.startsWith("needs a step: This release reads replies of idempotency keys"));
        }
    }

    record Drawer(Diary diary) {}

    @Test
    void warnsOfBuildingAValueThatMayBeStoredInSeveralVersions() throws IOException {
        StateMachine<?> machine = shelves(new Drawer(new Diary(0)));
        String outer = Migrations.PATH + ".\"" + Drawer.class.getName() + "\"=\"" + Second.class.getName() + "\"";
        try (Application second = Diaries.start(machine, next(), Diaries.MIGRATION);
                Application third = Diaries.start(machine, next(), Diaries.MIGRATION + "\n" + outer)) {
            assertLines(
                    check(third, new FoldedService(second, layout(0), new Random(1)).backUp(next())),
                    "needs a step: The migration of .*Drawer goes .*Diary .*putPOJO");
        }
    }

    static final class Second extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            return json;
        }
    }

    @Test
    void reportsChangedAnnotations() throws IOException {
        assertLines(
                checkWithClock(new Annotated.Clock(0)),
                "needs a step: The type .*Clock changes from",
                "needs a step: The Jackson annotations of .*Clock change");
    }

    @Test
    void reportsAShorterRetentionOfKeys() throws IOException {
        Path backup = filled(FIRST, 0, 8).backUp(next());
        Function<Duration, StateMachine<?>> keeping =
                time -> Diaries.with(PAGES, Page::text).retainingKeys(time).build();

        assertLines(check(keeping.apply(Duration.ofDays(7)), backup));
        assertLines(
                check(keeping.apply(Duration.ofSeconds(7)), backup),
                "needs a step: Idempotency keys were kept for PT24H.* now kept for PT7S");
    }

    enum Zone {
        EAST,
        WEST
    }

    interface Renamed {
        enum Zone {
            EAST,
            PACIFIC
        }

        record Set(Zone zone, Optional<String> note) implements Command<Void> {}
    }

    record SetIn(Zone zone, Optional<String> note) implements Command<Void> {}

    private <C extends Command<Void>> StateMachine<?> keyedBy(Class<C> command, Function<C, String> key) {
        return Diaries.diaries()
                .table(PAGES)
                .kind("clocks", Diaries.clocks())
                .kind(
                        "zones",
                        Entities.startingFrom(0, command, key).on(command, (count, any, meta) -> Applied.of(count)))
                .build();
    }

    @Test
    void reportsARenamedConstantThatIsPartOfAKey() throws IOException {
        Path backup;
        try (Application first =
                Diaries.start(keyedBy(SetIn.class, set -> set.zone().name()))) {
            backup = filled(first, 0, 8).backUp(next());
        }
        String aliases = String.join(
                "\n",
                alias(Renamed.Zone.class, Zone.class),
                alias(Renamed.Set.class, SetIn.class),
                Aliases.PATH + ".\"" + Renamed.Zone.class.getName() + "#PACIFIC\"=WEST");
        try (Application next =
                Diaries.start(keyedBy(Renamed.Set.class, set -> set.zone().name()), next(), aliases)) {
            assertLines(check(next, backup), "breaking: The key of .*SetIn changes.*WEST.*PACIFIC");
        }
    }

    @Test
    void acceptsAnotherStoredNameIfTheFormerOneIsStillRead() throws IOException {
        String names = Aliases.PATH + ".\"" + Clock.class.getName() + "#alarms\"=[bells,alarms]";
        try (Application next = Diaries.start(withClocks(new Clock(0), Wind::clock), next(), names)) {
            assertLines(
                    check(next, filled(FIRST, 0, 8).backUp(next())),
                    "safe: The stored name .*Clock#alarms changes to bells");
        }
    }

    private static StateMachine<?> withCounts(Class<?> number) {
        return Diaries.diaries().table(Table.of("counts", number)).build();
    }

    @Test
    void aTableOfNumbersIsSafeOnlyInAClassThatHoldsThemAll() throws IOException {
        try (Application first = Diaries.start(withCounts(Integer.class), next(), "")) {
            Path backup = new FoldedService(first, layout(0), new Random(1)).backUp(next());
            assertLines(
                    check(withCounts(Long.class), backup), "safe: The table counts changes from .*Integer to .*Long");
            assertLines(check(withCounts(Float.class), backup), "needs a step: The table counts changes");
        }
    }

    private static StateMachine<?> emitting(Class<?> type) {
        return Diaries.diaries().emitting(type).build();
    }

    @Test
    void aChangedClassOfBareEffectsNeedsAStepAndEndsTheRollback() throws IOException {
        try (Application first = Diaries.start(emitting(Integer.class), next(), "")) {
            Path backup = new FoldedService(first, layout(0), new Random(1)).backUp(next());
            ReleaseReport report = check(emitting(Long.class), backup);
            assertLines(report, "needs a step: The type java.lang.Integer is no longer an effect");
            assertThat(report.rollback().toString())
                    .startsWith("rollback not possible")
                    .contains("Long as an effect");
        }
    }

    @Test
    void releasesThatDifferOnlyInABareTypeAreNotAdoptedTogether() {
        Function<Class<?>, List<StateMachine<?>>> uses = type -> List.of(
                withCounts(type),
                emitting(type),
                Diaries.diaries().publishing(type, Duration.ofDays(1), 1 << 20).build());
        assertThat(Stream.<Class<?>>of(Integer.class, Long.class)
                        .flatMap(type -> uses.apply(type).stream())
                        .map(machine -> DeclaredSchema.of(machine, new Application(machine, LOADER, SYSTEM).codec, 0))
                        .map(schema -> schema.history().adopted().get(TypeHistory.RELEASE)))
                .doesNotHaveDuplicates();
    }

    @Test
    void reportsChangedKeysWithoutAnyData() throws IOException {
        Path backup = new FoldedService(FIRST, layout(0), new Random(1)).backUp(next());
        assertLines(
                check(withClocks(new Clock(0), wind -> "a/" + wind.clock()), backup),
                "breaking: The key of .*Wind changes");
        assertLines(
                check(withClocks(new Clock(0), wind -> wind.clock().toLowerCase(Locale.ROOT)), backup),
                "needs a step: The key of .*Wind changes");
        assertLines(
                check(Diaries.with(PAGES, Page::text).partitionedAt('/').build(), backup),
                "needs a step: The group changes from no partitions to partitions at '/'");
    }

    @Test
    void aTimerShowsAChangedKeyInAnOlderBackup() throws IOException {
        assertLines(
                check(withClocks(new Clock(0), wind -> "a/" + wind.clock()), withoutFacts(filled(FIRST, 0, 8))),
                "breaking: The commands of timers have other keys.*\"hall\".*\"a/hall\"");
    }

    static final class Text {
        record Wind(String clock) implements Command<String> {}

        record Write(String diary, String text) implements Command<String> {}
    }

    static final class Typed {
        record Receipt(long turns) {}

        record Wind(String clock) implements Command<Receipt>, Rejects<Page> {}
    }

    @Test
    void reportsAChangedReplyOrRejection() throws IOException {
        var machine = withClocks(Entities.startingFrom(new Clock(0), Typed.Wind.class, Typed.Wind::clock)
                .on(Typed.Wind.class, (clock, wind, meta) -> Applied.of(clock, new Typed.Receipt(0))));
        try (Application next = Diaries.start(machine, next(), alias(Typed.Wind.class, Wind.class))) {
            assertLines(
                    check(next, filled(FIRST, 0, 8).backUp(next())),
                    "needs a step: The reply of .*Wind changes from java.lang.Long to .*Receipt",
                    "needs a step: The rejection of .*Wind changes from a plain reason to .*Page",
                    "safe: The type .*Receipt is new");
            assertLines(
                    check(next, withoutFacts(filled(FIRST, 0, 8))),
                    "needs a step: The reply or rejection of .*Wind changes to the new type .*Receipt",
                    "safe: The type .*Receipt is new");
        }
    }

    @Test
    void aKeptReplyShowsAChangedTypeInAnOlderBackup() throws IOException {
        var machine = Entities.startingFrom(new Diary(0), Text.Write.class, Text.Write::diary)
                .on(Text.Write.class, (diary, write, meta) -> Applied.of(diary, ""))
                .table(PAGES)
                .index(PAGES.index("text", Page::text))
                .kind(
                        "clocks",
                        Entities.startingFrom(new Clock(0), Text.Wind.class, Text.Wind::clock)
                                .on(Text.Wind.class, (clock, wind, meta) -> Applied.of(clock, "")))
                .build();
        try (Application next = Diaries.start(machine, next(), alias(Text.class, Diaries.class))) {
            assertLines(
                    check(next, withoutFacts(filled(FIRST, 0, 8))),
                    "needs a step: Idempotency keys keep replies of a type that no command");
        }
    }

    sealed interface Job {
        String id();
    }

    record Run(String id) implements Job, Command<Void> {}

    record Count(String id) implements Job, Command<Long> {}

    record Repair(String id) implements Job, Command<Page> {}

    @Test
    void aRetiredCommandIsNotBreakingAndNeedsNoSnapshot() throws IOException {
        var former = Entities.startingFrom(new Clock(0), Job.class, Job::id)
                .on(Run.class, (clock, run, meta) -> Applied.of(clock))
                .on(Count.class, (clock, count, meta) -> Applied.of(clock, 1L))
                .on(Repair.class, (clock, repair, meta) -> Applied.of(clock, new Page("done")));
        FoldedService service =
                new FoldedService(new Application(former.build(), LOADER, SYSTEM), layout(0), new Random(1));
        service.ask(0, "once", new Repair("a"));
        service.ask(0, "twice", new Count("a"));
        ReleaseReport report = check(
                Entities.startingFrom(new Clock(0), Run.class, Run::id)
                        .on(Run.class, (clock, run, meta) -> Applied.of(clock))
                        .build(),
                service.backUp(next()));
        assertLines(
                report,
                "needs a step: .*Page is removed",
                "needs a step: .*Count is removed",
                "needs a step: .*Repair is removed");
        assertThat(report.lines().toString()).doesNotContain("snapshot");
        assertThat(report.rollback().outlook()).isEqualTo(Outlook.POSSIBLE);
    }

    static final class Wider {
        record Clock(long alarms, Optional<String> note) {}
    }

    @Test
    void whatThePreviousReleaseCannotReadEndsTheRollback() throws IOException {
        Path backup = filled(FIRST, 0, 8).backUp(next());
        assertThat(check(Diaries.renamed(), backup).rollback().toString()).startsWith("rollback possible");
        assertThat(check(Diaries.first(), filled(FIRST, 0, 6).backUp(next()))
                        .rollback()
                        .toString())
                .startsWith("rollback unknown");
        Map.of(
                        "machine version 1",
                                Diaries.with(PAGES, Page::text).version(1).build(),
                        "the table more",
                                Diaries.with(PAGES, Page::text)
                                        .table(Table.of("more", Page.class))
                                        .build(),
                        "Page as an effect",
                                Diaries.with(PAGES, Page::text)
                                        .emitting(Page.class)
                                        .build(),
                        "needs a step", Diaries.dropping())
                .forEach((reason, machine) -> assertThat(
                                check(machine, backup).rollback().toString())
                        .startsWith("rollback not possible")
                        .contains(reason));
        var wider = withClocks(Entities.startingFrom(new Wider.Clock(0, Optional.empty()), Wind.class, Wind::clock)
                .on(Wind.class, (clock, wind, meta) -> Applied.of(clock, 0L)));
        try (Application next = Diaries.start(wider, next(), alias(Wider.Clock.class, Clock.class))) {
            ReleaseReport report = check(next, backup);
            assertLines(report, "safe: .*from int to long", "safe: .*note is new");
            assertThat(report.rollback().toString())
                    .startsWith("rollback not possible")
                    .contains("the wider range of alarms", "note in");
        }
    }

    record AsByte(byte n) implements Command<Void> {}

    record AsShort(short n) implements Command<Void> {}

    record AsInt(int n) implements Command<Void> {}

    record AsLong(long n) implements Command<Void> {}

    record AsBigInteger(BigInteger n) implements Command<Void> {}

    static final class Decimal {
        record Clock(BigDecimal alarms) {}
    }

    @Test
    void aDecimalIsNoSafeWidening() throws IOException {
        var machine = withClocks(Entities.startingFrom(new Decimal.Clock(BigDecimal.ZERO), Wind.class, Wind::clock)
                .on(Wind.class, (clock, wind, meta) -> Applied.of(clock, 0L)));
        try (Application next = Diaries.start(machine, next(), alias(Decimal.Clock.class, Clock.class))) {
            assertLines(check(next, filled(FIRST, 0, 8).backUp(next())), "needs a step: .*from int to BigDecimal");
        }
    }

    /** Commands and replies cross releases in both directions. */
    @Test
    void bothSidesOfASafeWideningReadTheValuesThatBothCanHold() {
        List<Object> forms = List.of(
                new AsByte((byte) -100),
                new AsShort((short) -100),
                new AsInt(-100),
                new AsLong(-100),
                new AsBigInteger(BigInteger.valueOf(-100)));
        Codec codec = GroupCodec.forClient(
                SYSTEM,
                "numbers",
                forms.stream().<Class<?>>map(Object::getClass).toList(),
                List.of());
        for (Object written : forms) {
            for (Object expected : forms) {
                Encoded reader = codec.encode(expected);
                assertThat(codec.decode(new Encoded(
                                reader.serializer(),
                                reader.manifest(),
                                codec.encode(written).bytes())))
                        .isEqualTo(expected);
            }
        }
    }

    static final class Forward extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 1;
        }

        @Override
        public int supportedForwardVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            return json;
        }
    }

    @Test
    void aMigrationInTwoStepsKeepsTheRollback() throws IOException {
        String forward = Migrations.PATH + ".\"" + Diary.class.getName() + "\"=\"" + Forward.class.getName() + "\"";
        try (Application between = Diaries.start(Diaries.first(), next(), forward);
                Application last = Diaries.start(Diaries.first(), next(), Diaries.MIGRATION)) {
            assertThat(check(last, filled(FIRST, 0, 8).backUp(next()))
                            .rollback()
                            .toString())
                    .startsWith("rollback not possible")
                    .contains("supportedForwardVersion is 2");
            assertThat(check(last, filled(between, 0, 8).backUp(next()))
                            .rollback()
                            .outlook())
                    .isEqualTo(Outlook.POSSIBLE);
        }
    }

    static final class Own {
        record Page(long number) {}

        record Shelf(Optional<Diaries.Page> top, Optional<Page> bottom) {}
    }

    static final class Swapped {
        record Shelf(Optional<Own.Page> top, Optional<Page> bottom) {}
    }

    private static <E> StateMachine<?> shelves(E initial) {
        return Entities.startingFrom(initial, Run.class, Run::id)
                .on(Run.class, (shelf, run, meta) -> Applied.of(shelf))
                .build();
    }

    @Test
    void reportsAnotherClassOfTheSameSimpleName() throws IOException {
        var former = new Application(shelves(new Own.Shelf(Optional.empty(), Optional.empty())), LOADER, SYSTEM);
        Path backup = new FoldedService(former, layout(0), new Random(1)).backUp(next());
        var machine = shelves(new Swapped.Shelf(Optional.empty(), Optional.empty()));
        try (Application next = Diaries.start(machine, next(), alias(Swapped.Shelf.class, Own.Shelf.class))) {
            assertLines(check(next, backup), "needs a step: .*another class of the same simple name");
        }
    }

    @Test
    void otherFactsAreNoReasonToReplaceTheDescription() throws IOException {
        FoldedService service = filled(FIRST, 0, 8);
        var _ = withoutFacts(service);
        assertThat(service.shards.get(0).schema().isCurrent()).isTrue();
        assertThat(service.shards.get(0).schema().types().unknown())
                .extracting(TypeFingerprint::type)
                .containsExactly(DeclaredSchema.FACTS);
    }

    /** A backup with the description that 0.5.0 writes. */
    private Path withoutFacts(FoldedService service) throws IOException {
        StoredSchema schema = StoredSchema.read(service.shards.get(0).table());
        var adopted = new HashMap<>(schema.history().adopted());
        assertThat(adopted.remove(DeclaredSchema.FACTS)).isNotNull();
        String text = schema.with(new TypeHistory(adopted)).text();
        service.fold(0, new Payload.SchemaChanged(new SchemaChange(SchemaChange.Step.DESCRIBE, "", text).text()));
        return service.backUp(next());
    }

    private static String alias(Class<?> current, Class<?> former) {
        return Aliases.PATH + ".\"" + current.getName() + "\"=\"" + former.getName() + "\"";
    }

    private static ReleaseReport check(StateMachine<?> machine, Path backup) {
        return check(new Application(machine, LOADER, SYSTEM), backup);
    }

    private static ReleaseReport check(Application release, Path backup) {
        try {
            return CheckReleaseCommand.check(release, backup, null, line -> {});
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void assertLines(ReleaseReport report, String... beginnings) {
        assertThat(report.lines())
                .zipSatisfy(
                        List.of(beginnings),
                        (line, beginning) -> assertThat(line.toString()).matches(beginning + ".*"));
    }
}
