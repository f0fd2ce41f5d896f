package io.murmuration.tool.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.library.Library;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.ProjectionNotes.Standing;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.shard.ShardState;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;
import picocli.CommandLine;

/** Moves running services, with commands in flight and lost acknowledgements, and lets them continue. */
final class DataMoveTest extends DataFiles {
    private static final List<String> PURSES =
            List.of("ann", "a/b%2F", "\u0000\u0001", "😀\"\n", "sha256:", "x".repeat(256), "bob", "eve");
    private static final Application APPLICATION =
            Application.start(Purses.machine(), DataMoveTest.class.getClassLoader());

    @AfterAll
    static void stop() {
        APPLICATION.close();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("seeds", 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void exportsAndReshardingsPreserveTheState(long seed) throws IOException {
        Random random = new Random(seed);
        int first = random.nextInt(5);
        FoldedService service = new FoldedService(APPLICATION, layout(first), random);
        Map<Purses.Pay, String> payments = new LinkedHashMap<>();
        List<String> refunds = new ArrayList<>();
        for (int count : new int[] {first, 1 + random.nextInt(12), first}) {
            work(service, random, payments, refunds);
            // Its rows are hidden, but not swept before the backup.
            int junk = service.shardOf("junk");
            service.ask(junk, null, new Purses.Scribble("junk", 300));
            service.ask(junk, null, new Purses.Scribble("junk", 0));
            Path backup = service.backUp(next());
            Map<String, String> cells = service.cells();
            Map<String, Long> timers = timers(service);
            assertThat(cells.keySet().removeIf(key -> key.contains("junk"))).isTrue();

            Path moved = move(APPLICATION, backup, layout(count), random.nextBoolean());
            if (count == service.layout.shards()) {
                assertThat(Files.readAllLines(export(APPLICATION, moved)))
                        .containsExactlyInAnyOrderElementsOf(Files.readAllLines(export(APPLICATION, backup)));
            }
            service = new FoldedService(APPLICATION, layout(count), random).restore(moved);
            assertThat(service.cells()).isEqualTo(cells);
            assertThat(timers(service)).isEqualTo(timers);
            // A command's receiver depends on this index, so no later entry may get it.
            service.shards.forEach(state -> assertThat(state.managed().effects.copy())
                    .allMatch(effect -> effect.index() <= state.applied().index()));
            for (var paid : payments.entrySet()) {
                assertThat(service.ask(service.shardOf(paid.getKey().purse()), paid.getValue(), paid.getKey()))
                        .isEqualTo(List.of(paid.getKey().cents()));
            }
        }
        settle(service, random);
        for (String purse : PURSES) {
            List<Long> paid = payments.keySet().stream()
                    .filter(pay -> pay.purse().equals(purse))
                    .map(Purses.Pay::cents)
                    .toList();
            assertThat(entities(service, purse).findOrInitial(purse))
                    .isEqualTo(new Purses.Purse(
                            Collections.frequency(refunds, purse)
                                    - paid.stream().mapToLong(cents -> cents).sum(),
                            paid.size()));
            String shop = "shop" + PURSES.indexOf(purse);
            assertThat(entities(service, shop)
                            .kind("tills", Purses.Till.class)
                            .find(shop)
                            .map(Purses.Till::takings)
                            .orElse(List.of()))
                    .isEqualTo(paid);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void answersForDeletedSendersSpareTheSuccessorAfterAMove(boolean asJson) throws IOException {
        Random random = new Random(1);
        FoldedService service = new FoldedService(APPLICATION, layout(2), random);
        for (int shards : new int[] {3, 0}) {
            for (String purse : PURSES) {
                for (int round = 0; round < 3; round++) {
                    service.ask(service.shardOf(purse), null, new Purses.Scribble(purse, 0));
                    service.ask(service.shardOf(purse), null, new Purses.Pay(purse, "shop", 5, ""));
                }
            }
            Path moved = move(APPLICATION, service.backUp(next()), layout(shards), asJson);
            service = new FoldedService(APPLICATION, layout(shards), random).restore(moved);
        }
        service = new FoldedService(APPLICATION, layout(0), random).restore(service.backUp(next()));
        settle(service, random);

        for (String purse : PURSES) {
            assertThat(entities(service, purse).findOrInitial(purse)).isEqualTo(new Purses.Purse(-5, 1));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.CHECKED_REPLAY, FeatureLevel.LOGGED_RESULTS})
    void olderDataIsImportedAndReshardedAtTheFloor(int level) throws IOException {
        FoldedService old = new FoldedService(APPLICATION, layout(2), new Random(1), level);
        old.ask(old.shardOf("ann"), "key", new Purses.Later("ann", "due", 0));

        for (boolean asJson : List.of(false, true)) {
            FoldedService moved = new FoldedService(APPLICATION, layout(3), new Random(1), level)
                    .restore(move(APPLICATION, old.backUp(next()), layout(3), asJson));

            assertThat(moved.shards).allMatch(shard -> shard.members().featureLevel() == FeatureLevel.FLOOR);
            assertThat(moved.cells()).isEqualTo(old.cells());
            assertThat(moved.shards.get(moved.shardOf("ann")).managed().timers.copy())
                    .hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resultsThatAreSetAsideFollowTheirEntities(boolean asJson) throws IOException {
        Random random = new Random(1);
        FoldedService before = new FoldedService(APPLICATION, layout(2), random);
        for (String purse : PURSES) {
            int shard = before.shardOf(purse);
            before.ask(shard, null, new Purses.Pay(purse, "shop", 5, ""));
            var effects = before.shards.get(shard).managed().effects;
            String queue = effects.keysAfter("").get(0);
            var completed = new Payload.EffectCompleted(
                    queue, effects.first(queue).id(), before.codec.encode(new Purses.Refund(purse)));
            before.fold(shard, new Payload.Held(completed, new ManagedState.SetAside("a bug")));
        }
        FoldedService after = new FoldedService(APPLICATION, layout(3), random)
                .restore(move(APPLICATION, before.backUp(next()), layout(3), asJson));

        assertThat(after.shards.stream()
                        .mapToInt(shard -> shard.managed().timers.setAsideCount())
                        .sum())
                .isEqualTo(PURSES.size());
        for (int shard = 0; shard < 3; shard++) {
            assertThat(after.shards.get(shard).members().featureLevel()).isEqualTo(FeatureLevel.LATEST);
            after.shards.get(shard).managed().timers.retryAll();
            after.tick(shard);
        }
        for (String purse : PURSES) {
            assertThat(entities(after, purse).findOrInitial(purse)).isEqualTo(new Purses.Purse(-4, 0));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"//result/q/1", "//version/1"})
    void keptWorkWithoutAnEntityIsNotResharded(String timer) throws IOException {
        FoldedService service = new FoldedService(APPLICATION, layout(0), new Random(1));
        service.ask(0, null, new Purses.Refund("ann"));
        service.shards.get(0).managed().timers.schedule(timer, 0, service.codec.encode(new Purses.Refund("")));
        Path backup = service.backUp(next());

        assertThatThrownBy(() -> move(APPLICATION, backup, layout(2), false))
                .hasMessageContainingAll(timer, "its key is invalid");
    }

    private static EntityState<?> entities(FoldedService service, String key) {
        return EntityState.in(service.shards.get(service.shardOf(key)).state());
    }

    private static void work(
            FoldedService service, Random random, Map<Purses.Pay, String> payments, List<String> refunds) {
        for (int step = 0; step < 100; step++) {
            String purse = PURSES.get(random.nextInt(PURSES.size()));
            int shard = random.nextInt(service.shards.size());
            switch (random.nextInt(6)) {
                case 0, 1 -> {
                    // Different shards often use the same key.
                    String key = "k" + random.nextInt(40);
                    var pay = new Purses.Pay(
                            purse,
                            "shop" + PURSES.indexOf(purse),
                            (1L << 54) + payments.size(),
                            random.nextBoolean() ? "é" : "\\\t");
                    if (service.ask(service.shardOf(purse), key, pay) instanceof List) {
                        payments.put(pay, key);
                    }
                }
                case 2 -> {
                    service.ask(
                            service.shardOf(purse),
                            null,
                            new Purses.Later(purse, "t/" + refunds.size(), random.nextInt(9_000)));
                    refunds.add(purse);
                }
                case 3 -> {
                    service.tick(shard);
                    service.pass(shard, random.nextInt(1_000));
                }
                default -> service.deliver(shard, random, random.nextBoolean());
            }
        }
    }

    private static void settle(FoldedService service, Random random) {
        for (boolean busy = true; busy; ) {
            busy = false;
            for (int shard = 0; shard < service.shards.size(); shard++) {
                service.pass(shard, 9_000);
                service.tick(shard);
                busy |= service.deliver(shard, random, true);
            }
        }
        service.shards.forEach(state -> assertThat(
                        state.managed().effects.bytes() + state.managed().timers.count())
                .isZero());
    }

    private static Map<String, Long> timers(FoldedService service) {
        Map<String, Long> delays = new TreeMap<>();
        service.shards.forEach(state -> state.managed()
                .timers
                .copy()
                .forEach(timer ->
                        delays.put(timer.key(), timer.dueMillis() - state.time().elapsedMillis())));
        delays.remove("//sweep");
        return delays;
    }

    sealed interface Shape {}

    record Dot(double x) implements Shape {}

    record Odd(
            Map<Dot, Set<String>> byDot,
            List<Shape> shapes,
            BigDecimal price,
            String text,
            UUID id,
            BitSet bits,
            Optional<Instant> at,
            TreePMap<Long, Float> tree,
            Duration time) {}

    record Store(Odd odd) implements Command<String> {}

    @Test
    void aPlainStateKeepsWhatJsonDoesNotShow() throws IOException {
        Set<String> reversed = new TreeSet<>(Comparator.reverseOrder());
        reversed.addAll(List.of("a", "b"));
        Odd odd = new Odd(
                Map.of(new Dot(-0.0), reversed),
                List.of(new Dot(Double.NaN)),
                new BigDecimal("1.200"),
                "\uD800",
                new UUID(1, 2),
                BitSet.valueOf(new long[] {5}),
                Optional.of(Instant.ofEpochSecond(1, 1)),
                TreePMap.singleton(Long.MIN_VALUE, 0.1f),
                Duration.ofNanos(-1));
        Odd empty = new Odd(
                Map.of(),
                List.of(),
                BigDecimal.ONE,
                "",
                new UUID(0, 0),
                new BitSet(),
                Optional.empty(),
                TreePMap.empty(),
                Duration.ZERO);
        try (Application plain = Application.start(
                StateMachine.startingFrom(empty)
                        .on(
                                Store.class,
                                (state, store, meta) -> Applied.of(store.odd(), "done")
                                        .schedule("again", Duration.ofHours(1), store)
                                        .emit("out", new Dot(1))
                                        .publish(new Dot(2)))
                        .emitting(Dot.class)
                        .publishing(Dot.class, Duration.ofDays(1), 1 << 20)
                        .covering(Store.class),
                getClass().getClassLoader())) {
            FoldedService before = new FoldedService(plain, layout(0), new Random(1));
            before.ask(0, "key", new Store(odd));
            Path backup = before.backUp(next());

            AppliedState<?> after = new FoldedService(plain, layout(0), new Random(2))
                    .restore(move(plain, backup, layout(0), true))
                    .shards
                    .get(0);

            assertThat(plain.codec.encode(after.state())).isEqualTo(plain.codec.encode(odd));
            assertThat(after.managed().copy())
                    .isEqualTo(before.shards.get(0).managed().copy());
            assertThat(after.feed().end()).isEqualTo(before.shards.get(0).feed().end());
            assertThat(export(plain, backup)).content().doesNotContain("stored");
        }
    }

    record Total(BigDecimal sum) {}

    record Add(String key, BigDecimal amount, Optional<String> also) implements Command<Long> {
        static Applied<Total, Long> fold(Total total, Add add, Meta meta) {
            var result = Applied.of(new Total(total.sum().add(add.amount()).stripTrailingZeros()), meta.index());
            return add.also()
                    .map(to -> result.emit(to, new Add(to, add.amount(), Optional.empty())))
                    .orElse(result);
        }
    }

    @Test
    void aHoldSurvivesAnExportAndAReshardingSpreadsIt() throws IOException {
        FoldedService before = new FoldedService(APPLICATION, layout(2), new Random(1));
        before.ask(0, null, new SystemCommand(SystemCommand.Kind.HOLD, "timers"));
        before.ask(1, null, new SystemCommand(SystemCommand.Kind.HOLD, "effects"));
        Path backup = before.backUp(next());

        FoldedService same = new FoldedService(APPLICATION, layout(2), new Random(2))
                .restore(move(APPLICATION, backup, layout(2), true));
        FoldedService more = new FoldedService(APPLICATION, layout(3), new Random(3))
                .restore(move(APPLICATION, backup, layout(3), false));

        assertThat(same.shards)
                .map(shard -> HeldWork.words(shard.managed().hold.kinds()))
                .containsExactly("timers", "effects");
        assertThat(more.shards)
                .map(shard -> HeldWork.words(shard.managed().hold.kinds()))
                .containsOnly("timers, effects");
    }

    @Test
    void dataFromBeforeLevelSixIsReshardedOnceItsCommandsAreDelivered() throws IOException {
        try (Application old = Application.start(
                Entities.startingFrom(new Total(BigDecimal.ZERO), Add.class, Add::key)
                        .on(Add.class, Add::fold)
                        .emitting(Add.class)
                        .build(),
                getClass().getClassLoader())) {
            FoldedService before = new FoldedService(old, layout(2), new Random(1), FeatureLevel.PENDING_WORK);
            Add add = new Add("a", BigDecimal.TEN, Optional.of("b"));
            Object reply = before.ask(before.shardOf("a"), "key", add);
            assertThatThrownBy(() -> move(old, before.backUp(next()), layout(5), false))
                    .hasMessageContaining("Wait until it is delivered");
            settle(before, new Random(1));

            Path there = move(old, before.backUp(next()), layout(5), true);
            FoldedService after = new FoldedService(old, layout(5), new Random(2)).restore(there);

            assertThat(after.ask(after.shardOf("a"), "key", add)).isEqualTo(reply);
            assertThat(after.cells()).isEqualTo(before.cells()).hasSize(2);
            assertThat(export(old, move(old, there, layout(1), false)))
                    .content()
                    .containsOnlyOnce("idempotency");
        }
    }

    @Test
    void plainShardsKeepTheirCommandsAndAValueThatJsonWouldChange() throws IOException {
        BigDecimal huge = new BigDecimal("1E+2000");
        var machine = StateMachine.startingFrom(new Total(BigDecimal.ZERO))
                .on(Add.class, Add::fold)
                .emitting(Add.class)
                .covering(Add.class);
        try (Application plain = Application.start(
                ShardedGroup.of("purses", machine, Add.class, Add::key, ShardSettings.ofShards(2)),
                getClass().getClassLoader())) {
            FoldedService before = new FoldedService(plain, layout(2), new Random(1));
            before.ask(1 - before.shardOf("b"), null, new Add("a", huge, Optional.of("b")));
            Path backup = before.backUp(next());

            FoldedService after =
                    new FoldedService(plain, layout(2), new Random(2)).restore(move(plain, backup, layout(2), true));
            settle(after, new Random(1));

            assertThat(after.shards)
                    .allMatch(shard -> ((ShardState<?>) shard.state()).content().equals(new Total(huge)));
            assertThatThrownBy(() -> move(plain, backup, layout(3), false)).hasMessageContaining("Only entities");
            Path edited = Files.writeString(
                    next(), Files.readString(export(plain, backup)).replace("1E+2000", "1"));
            assertThatThrownBy(() -> importAs(plain, edited, layout(2))).hasMessageContaining("It was changed");
        }
    }

    @Test
    void anImportAppliesAliasesAndMigrations() throws IOException {
        Files.writeString(folder.resolve("application.conf"), "include classpath(\"loans.conf\")");
        try (URLClassLoader configured = new URLClassLoader(
                        new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
                Application first =
                        Application.start(Library.machine(), getClass().getClassLoader());
                Application third = Application.start(com.example.loans.Library.machine(), configured)) {
            FoldedService before = new FoldedService(first, layout(0), new Random(1));
            before.ask(0, "key", new Library.Lend("book", "ann", Library.Term.SHORT));

            Path imported = importAs(third, export(first, before.backUp(next())), layout(0));

            // The state, the effect and the cached reply.
            assertThat(Files.readAllLines(export(third, imported)))
                    .filteredOn(line -> line.contains("ann"))
                    .hasSize(3)
                    .allMatch(line -> line.contains("\"days\":7"));
        }
    }

    @Test
    void refusesAnExportThatIsTruncatedOrWronglyEdited() throws IOException {
        FoldedService service = new FoldedService(APPLICATION, layout(2), new Random(1));
        service.ask(service.shardOf("ann"), null, new Purses.Pay("ann", "shop", 7, ""));
        String text = Files.readString(export(APPLICATION, service.backUp(next())));
        String lagging = "{\"record\":\"projection\",\"shard\":" + service.shardOf("ann")
                + ",\"name\":\"sales\",\"meta\":{\"count\":0}}\n";
        Map.of(
                        text.replaceFirst(".*\"end\".*", ""),
                        "truncated",
                        text.replaceFirst(".*\"entity\".*", ""),
                        "The entity ann of this row is missing",
                        text.replaceFirst(".*\"entity\".*\n", "$0$0"),
                        "\"ann\" is repeated",
                        text.replace("-7", "-7.5"),
                        "line 5, field value.cents",
                        text.replaceFirst(".*\"feed\".*", lagging + "$0"),
                        "sales has not had all events")
                .forEach((edited, why) -> assertThatThrownBy(
                                () -> importAs(APPLICATION, Files.writeString(next(), edited), layout(3)))
                        .isInstanceOf(CommandException.class)
                        .hasMessageContaining(why));

        Path behind = Files.writeString(next(), text.replaceFirst(".*\"feed\".*", lagging + "$0"));
        String moved = Files.readString(export(APPLICATION, importAs(APPLICATION, behind, layout(2))));
        Path dropped = Files.writeString(
                next(),
                moved.replaceAll(".*\"event\".*\n", "").replace("\"0-0000000000000000", "\"1-0000000000000001"));
        assertThatThrownBy(() -> importAs(APPLICATION, dropped, layout(3)))
                .hasMessageContaining("sales has not had all events");

        Path caughtUp =
                Files.writeString(next(), text.replaceFirst(".*\"feed\".*", lagging.replace("0}}", "1}}") + "$0"));
        for (AppliedState<?> shard : new FoldedService(APPLICATION, layout(3), new Random(2))
                .restore(importAs(APPLICATION, caughtUp, layout(3)))
                .shards) {
            assertThat(shard.feed().view("sales", true, 0).projections())
                    .singleElement()
                    .matches(lag -> lag.projection().isRetired());
            assertThat(shard.feed()
                            .read(new FeedQuery.ReadEvents(FeedOffset.START, 1))
                            .presence())
                    .isEqualTo(FeedQuery.Presence.TRIMMED);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void anImportReportsAnotherShardCountAndCountsOnlyTheEventsThatItKeeps(int shards) throws IOException {
        FoldedService service = new FoldedService(APPLICATION, layout(3), new Random(1));
        service.ask(service.shardOf("ann"), null, new Purses.Pay("ann", "shop", 7, ""));
        StringWriter text = new StringWriter();

        int code = new CommandLine(new ImportCommand())
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(
                        export(APPLICATION, service.backUp(next())).toString(),
                        "--out=" + next(),
                        "--shards=" + shards,
                        "--definition=" + Purses.class.getName() + ".machine");

        assertThat(code).as("%s", text).isZero();
        assertThat(text.toString().contains("event (1)")).as("%s", text).isEqualTo(shards == 3);
        assertThat(text.toString().contains("from 3 to 2. To keep it, pass --shards 3."))
                .isEqualTo(shards == 2);
    }

    @ParameterizedTest
    @CsvSource({"':-7',': -7',NEW", "':-7',':-8',EDITED", "'.*\"row\".*','',EDITED"})
    void anEditOfTheStateIsRecordedForAProjectionThatHasLoadedIt(String from, String to, Standing standing)
            throws IOException {
        FoldedService service = new FoldedService(APPLICATION, layout(1), new Random(1));
        service.ask(0, null, new Purses.Pay("ann", "shop", 7, ""));
        String line = "{'record':'projection','shard':0,'name':'sales','meta':{'count':1,'loadsState':true}}\n";
        String text = Files.readString(export(APPLICATION, service.backUp(next())))
                .replaceFirst(".*\"feed\".*", line.replace('\'', '"') + "$0");
        Path imported = importAs(APPLICATION, Files.writeString(next(), text.replaceFirst(from, to)), layout(1));

        FoldedService movedAgain = new FoldedService(APPLICATION, layout(1), new Random(2))
                .restore(move(APPLICATION, imported, layout(1), true));

        assertThat(movedAgain.shards.get(0).feed().view("sales", true, 0).projections())
                .extracting(lag -> lag.projection().notes().standing())
                .containsExactly(standing);
    }

    @ParameterizedTest
    @ValueSource(strings = {"event", "(event|feed)"})
    void removingEventsFromAnExportNeverRewindsTheFeed(String records) throws IOException {
        FoldedService service = new FoldedService(APPLICATION, layout(1), new Random(1));
        service.ask(0, null, new Purses.Pay("ann", "shop", 7, ""));
        service.ask(0, null, new Purses.Pay("bob", "shop", 7, ""));
        String text = Files.readString(export(APPLICATION, service.backUp(next())));
        Path none = Files.writeString(next(), text.replaceAll(".*\"" + records + "\".*", ""));
        Path first = Files.writeString(next(), text.replaceAll(".*\"event\".*\"2-.*", ""));

        FeedRows feed = new FoldedService(APPLICATION, layout(1), new Random(2))
                .restore(importAs(APPLICATION, none, layout(1)))
                .shards
                .get(0)
                .feed();

        assertThat(feed.end()).isEqualTo(service.shards.get(0).feed().end());
        assertThat(feed.read(new FeedQuery.ReadEvents(FeedOffset.START, 1)).presence())
                .isEqualTo(FeedQuery.Presence.TRIMMED);
        assertThatThrownBy(() -> importAs(APPLICATION, first, layout(1)))
                .hasMessageContaining("last events of shard 0");
    }

    /** A restored record would let a projection that loads the state erase a target with undone events. */
    @ParameterizedTest
    @CsvSource({"false,1,RESTORED", "true,1,NEW", "true,0,NEW"})
    void anImportRemembersThatAProjectionHasWritten(boolean loadsState, int count, Standing standing)
            throws IOException {
        FoldedService service = new FoldedService(APPLICATION, layout(2), new Random(1));
        int shard = service.shardOf("ann");
        service.ask(shard, null, new Purses.Pay("ann", "shop", 7, ""));
        String line = "{\"record\":\"projection\",\"shard\":" + shard + ",\"name\":\"sales\",\"meta\":{\"count\":"
                + count + ",\"loadsState\":" + loadsState + "}}\n";
        String text = Files.readString(export(APPLICATION, service.backUp(next())));
        Path edited = Files.writeString(next(), text.replaceFirst(".*\"feed\".*", line + "$0"));

        FeedRows feed = new FoldedService(APPLICATION, layout(2), new Random(2))
                .restore(importAs(APPLICATION, edited, layout(2)))
                .shards
                .get(shard)
                .feed();
        feed.fork(UUID.randomUUID(), 1_000);

        assertThat(feed.view("sales", true, 0).projections()).singleElement().satisfies(lag -> {
            ProjectionRecord kept = lag.projection();
            assertThat(kept.hadPosition()).isTrue();
            assertThat(kept.notes().standing()).isEqualTo(standing);
            assertThat(kept.notes().loadsState()).isEqualTo(loadsState);
            assertThat(kept.notes().reached()).isEqualTo(count == 0 ? FeedOffset.START : feed.end());
        });
    }
}
