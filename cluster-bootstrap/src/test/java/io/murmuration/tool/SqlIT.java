package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code sql} on the values of one real node, without their classes. */
@Tag("extended")
@Tag("parallel")
final class SqlIT {
    private static final UUID ID = UUID.fromString("0a1b2c3d-0000-4000-8000-00000000002a");
    private static final Instant TIME = Instant.parse("2030-01-31T12:00:00.123456Z");
    private static final String NASTY = "=1+1\u001b[2J\u009b\u202e\"x\",\n\0";

    enum Tier {
        BASIC,
        GOLD
    }

    sealed interface Payment {}

    record Card(UUID token) implements Payment {}

    record Cash() implements Payment {}

    record Part(String name, BigDecimal price, Optional<Instant> until) {}

    record Tree(int size, List<Tree> children) {}

    record Thing(
            String text,
            long whole,
            BigDecimal exact,
            BigInteger huge,
            double real,
            float small,
            UUID id,
            Instant time,
            LocalDate day,
            LocalDateTime local,
            Duration pause,
            Tier tier,
            Optional<String> note,
            List<Part> parts,
            Map<String, UUID> links,
            Payment payment,
            Tree tree) {}

    sealed interface Change {
        String key();
    }

    record Put(String key, Thing thing) implements Change, Command<Void> {}

    record Replace(String key, Thing thing) implements Change, Command<Boolean> {}

    record Wake(String key, UUID id) implements Change, Command<Void> {}

    record Book(SortedMap<Long, String> bids, Set<String> queue, Map<Mail, Long> sent, List<Tier> tiers) {}

    record Restock(String key, Book book) implements Change, Command<String> {}

    sealed interface Entry {}

    record Amount(BigDecimal reference) implements Entry {}

    record Voucher(String reference) implements Entry {}

    record Drop(String key) implements Change, Command<Void> {}

    record Mail(String to) {}

    private static final Table<Long> NUMBERS = Table.of("numbers", Long.class);
    private static final Table<Payment> PAYMENTS = Table.of("payments", Payment.class);
    private static final Table<Book> BOOKS = Table.of("books", Book.class);
    private static final Table<Entry> ENTRIES = Table.of("entries", Entry.class);
    private static final Table<Part> UNUSED = Table.of("un-used", Part.class);

    @TempDir
    static Path root;

    private static AdminNodes nodes;
    private static Path copy;

    private static Thing thing(String text, String exact, BigInteger huge, Instant time) {
        return new Thing(
                text,
                Long.MAX_VALUE,
                new BigDecimal(exact),
                huge,
                text.isEmpty() ? Double.NaN : 0.1,
                1.1f,
                ID,
                time,
                LocalDate.of(1500, 3, 4),
                LocalDateTime.of(2030, 3, 31, 2, 30),
                Duration.ofMillis(1_500),
                Tier.GOLD,
                Optional.of("n").filter(any -> text.isEmpty()),
                List.of(
                        new Part("p", new BigDecimal("1.50"), Optional.of(Instant.MAX)),
                        new Part("q", BigDecimal.TEN, Optional.empty())),
                Map.of("self", ID),
                new Card(ID),
                new Tree(2, List.of(new Tree(1, List.of()))));
    }

    private static Book book() {
        SortedMap<Long, String> bids = new TreeMap<>(Comparator.reverseOrder());
        bids.putAll(Map.of(1L, "low", 2L, "high"));
        return new Book(
                bids, new LinkedHashSet<>(List.of("z", "b", "m")), Map.of(new Mail("ann"), 1L), List.of(Tier.GOLD));
    }

    static Group<Entities<Thing>> things() {
        return Group.of(
                        "things",
                        Entities.startingFrom(thing("", "0", BigInteger.ZERO, TIME), Change.class, Change::key)
                                .table(NUMBERS)
                                .table(PAYMENTS)
                                .table(UNUSED)
                                .table(BOOKS)
                                .table(ENTRIES)
                                .emitting(Mail.class)
                                .onRows(Put.class, (old, rows, put, meta) -> {
                                    IntStream.range(0, 20).forEach(row -> rows.put(NUMBERS, "r" + row, Long.MAX_VALUE));
                                    rows.put(PAYMENTS, "card", new Card(ID));
                                    rows.put(PAYMENTS, "cash", new Cash());
                                    rows.put(BOOKS, "book", book());
                                    rows.put(ENTRIES, "amount", new Amount(new BigDecimal("9.50")));
                                    rows.put(ENTRIES, "voucher", new Voucher("007"));
                                    return Applied.of(put.thing)
                                            .scheduleAt("wake", TIME, new Wake(put.key, ID))
                                            .emit(put.key, new Mail(put.key));
                                })
                                .on(Replace.class, (old, replace, meta) -> Applied.of(old, old.equals(replace.thing)))
                                .on(Restock.class, (old, restock, meta) -> Applied.of(old, restock.book.toString()))
                                .on(Wake.class, (old, wake, meta) -> Applied.of(old))
                                .on(
                                        Drop.class,
                                        (old, drop, meta) ->
                                                Applied.of(old).cancel("wake").delete())
                                .build())
                .handling(Mail.class, (mail, delivery) -> new CompletableFuture<>());
    }

    @BeforeAll
    static void start() throws IOException {
        nodes = new AdminNodes(root, "n1");
        var things = nodes.start("n1", "-Dmurmuration.admin.commands=*").start(things());
        await().atMost(AdminNodes.LONG).until(() -> result(things.status()).featureLevel() == FeatureLevel.LATEST);
        for (Command<Void> command : List.<Command<Void>>of(
                new Put("a", thing(NASTY, "883406386745030.3", BigInteger.TEN.pow(40), TIME)),
                new Put("b", thing("", "0.005", BigInteger.ONE, TIME.plusNanos(1))),
                new Put("gone", thing("x", "1", BigInteger.ONE, TIME)),
                new Drop("gone"))) {
            result(things.ask(command, AdminNodes.LONG));
        }
        copy = root.resolve("things.duckdb");
        nodes.run("n1", "sql --save", copy).exits(0);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static String jsonl(String query) {
        return CommandRun.of("sql", copy, query, "--format=jsonl")
                .exits(0)
                .out()
                .strip();
    }

    @Test
    void columnsHaveTheTypesOfTheirFields() {
        assertThat(CommandRun.of("sql", copy).exits(0).out().replaceAll(" +", " "))
                .contains(
                        "entities _key VARCHAR",
                        "entities exact DECIMAL(38,3)",
                        "entities id UUID",
                        "entities time TIMESTAMP WITH TIME ZONE",
                        "entities parts STRUCT(",
                        "entities links JSON",
                        "entities payment JSON",
                        "numbers value BIGINT",
                        "payments token UUID",
                        "un-used price DECIMAL(38,0)");
    }

    @Test
    void valuesAndSumsAreExact() {
        assertThat(jsonl("select sum(exact) as exact, sum(whole) as whole, (select sum(value) from"
                        + " numbers) as rows from entities"))
                .isEqualTo("{\"exact\":883406386745030.305,"
                        + "\"whole\":18446744073709551614,\"rows\":368934881474191032280}");
        assertThat(jsonl("select real, small, id, time, day, local, epoch_ms(pause) as ms, tier, note,"
                        + " parts, links, payment, tree from entities where _key = 'a'"))
                .isEqualTo("""
                        {"real":0.1,"small":1.1,"id":"ID","time":"2030-01-31T12:00:00.123456Z","day":"1500-03-04",\
                        "local":"2030-03-31T02:30:00","ms":1500,"tier":"GOLD","note":null,\
                        "parts":[{"name":"p","price":1.50,"until":"infinity"},{"name":"q","price":10.00,"until":null}],\
                        "links":{"self":"ID"},"payment":["Card",{"token":"ID"}],\
                        "tree":{"children":[{"size":1,"children":[]}],"size":2}}\
                        """.replace("ID", ID.toString()));
        assertThat(jsonl("select _type, token from payments where _key = 'a' order by _row"))
                .isEqualTo("{\"_type\":\"Card\",\"token\":\"" + ID + "\"}\n{\"_type\":\"Cash\",\"token\":null}");
    }

    @Test
    void aTimeInAListOrStructKeepsItsEra() {
        assertThat(jsonl("select ['-infinity', 'infinity', '0001-01-01', '0001-12-31 (BC)']::timestamp[] as times"))
                .isEqualTo("{\"times\":[\"-infinity\",\"infinity\",\"0001-01-01T00:00:00\",\"0000-12-31T00:00:00\"]}");
    }

    @Test
    void printsAnInstantWithNanoseconds() {
        assertThat(jsonl("select (_value->>'time')::timestamptz_ns as time from entities where _key = 'b'"))
                .contains("12:00:00.123456001");
    }

    @Test
    void aValueThatDoesNotFitIsReportedWithEveryQueryOfItsTable() {
        CommandRun run = CommandRun.of("sql", copy, "select max(length(huge)) from entities")
                .exits(0);

        assertThat(run.out()).contains("41");
        assertThat(run.err())
                .contains(
                        "The data is that of group things", "entities.huge is text", "entities.time has microseconds");
        assertThat(CommandRun.of("sql", copy, "from numbers").exits(0).err()).doesNotContain("Warning");
    }

    @Test
    void aComparisonWithANameThatNoConstantHasIsRefused() {
        for (String condition : List.of(
                "tier <> 'PREMIUM'",
                "'gold' = e.TIER",
                "tier not in ('BASIC', 'PREMIUM')",
                "case tier when 'PREMIUM' then true end",
                "tier not in ['BASIC', 'PREMIUM']",
                "tier = any(['BASIC', 'PREMIUM'])",
                "list_contains(['PREMIUM'], tier)",
                "tier not like 'PREM%'",
                "tier ilike 'prem%'",
                "starts_with(tier, 'PREM')",
                "(_value->>'tier') <> 'PREMIUM'",
                "(e._value->>'$.tier') in ('PREMIUM')",
                "_key in (select _key from entities where tier is distinct from 'PREMIUM')")) {
            CommandRun run = CommandRun.of("sql", copy, "from entities e where " + condition);
            assertThat(run.exits(2).err()).contains("is never", "BASIC, GOLD");
        }
        for (String query : List.of(
                "select _key as key, 'GOLD' as tier from entities where tier <> 'PREMIUM'",
                "from books where 'PREMIUM' in tiers",
                "from books where 'PREMIUM' = any(tiers)",
                "from books where list_has_any(tiers, ['GOLD', 'PREMIUM'])",
                "from entities e join _timers using (_key) where e._type = 'Item'")) {
            assertThat(CommandRun.of("sql", copy, query).exits(2).err()).contains("is never");
        }
        assertThat(CommandRun.of("sql", copy, "from payments where _type = 'Cheque'")
                        .exits(2)
                        .err())
                .contains("Card, Cash");

        assertThat(jsonl("select count(*) n from entities where tier <> 'BASIC' and tier::varchar <> 'PREMIUM'"
                        + " and text <> 'PREMIUM' and _type = 'Thing'"))
                .isEqualTo("{\"n\":2}");
        assertThat(jsonl("select count(*) n from (select lower(tier) as tier from entities) where tier = 'gold'"))
                .isEqualTo("{\"n\":2}");
        assertThat(jsonl("with t(tier) as (select lower(tier) from entities) select count(*) n from t"
                        + " where tier = 'gold'"))
                .isEqualTo("{\"n\":2}");
        assertThat(jsonl("select count(*) n from entities where tier in ['GOLD'] and tier like 'G_L%' and tier ilike"
                        + " 'gold' and contains(tier, 'OL') and (_value->>'tier') = 'GOLD'"
                        + " and (links->>'tier') is distinct from 'x'"))
                .isEqualTo("{\"n\":2}");
        assertThat(jsonl("from books where 'BASIC' in tiers or 'BASIC' = any(tiers)"))
                .isEmpty();
        assertThat(jsonl("from entities where 'x' in (tier, text)")).isEmpty();
        assertThat(jsonl("from _timers where _type = 'Drop'")).isEmpty();
    }

    @Test
    void aWholeValueSurvivesSqlAndSend() throws IOException {
        Path lines = Files.writeString(
                root.resolve("same.jsonl"),
                jsonl("select _key as key, json_merge_patch(_value, '{}') as thing from entities"));

        nodes.run("n1", "send Replace", lines, "--run=same", "--results", root.resolve("same"))
                .exits(0);

        assertThat(Files.readAllLines(root.resolve("same")))
                .filteredOn(line -> line.contains("\"reply\":true"))
                .hasSize(2);
    }

    @Test
    void aHeldTimerIsNotShownAsScheduled() {
        nodes.run("n1", "hold timers --confirm things").exits(0);
        try {
            assertThat(nodes.run("n1", "sql --format=csv", "select distinct state from _timers")
                            .exits(0)
                            .out())
                    .isEqualTo("\"state\"\n\"held\"\n");
        } finally {
            nodes.run("n1", "release timers --confirm things").exits(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jsonl", "csv"})
    void onlyTheCompleteOutputEndsWithALineBreak(String format) {
        List<String> written = new ArrayList<>();
        StringWriter out = new StringWriter() {
            @Override
            public void flush() {
                written.add(toString());
            }
        };

        int code = MurmurationCommand.line()
                .setOut(new PrintWriter(out))
                .execute("sql", copy.toString(), "select range % 10 as n from range(2500)", "--format=" + format);

        assertThat(code).isZero();
        assertThat(out.toString()).endsWith("\n").hasLineCount(format.equals("csv") ? 2_501 : 2_500);
        assertThat(written)
                .filteredOn(part -> !part.equals(out.toString()))
                .isNotEmpty()
                .noneMatch(part -> part.endsWith("\n"));
    }

    @Test
    void collectionsKeepTheirOrderThroughSqlAndSend() throws IOException {
        Path lines = Files.writeString(
                root.resolve("books.jsonl"),
                jsonl("select _key as key, json_merge_patch(_value, '{}') as book from books where _key = 'a'"));

        nodes.run("n1", "send Restock", lines, "--run=books", "--results", root.resolve("books"))
                .exits(0);

        assertThat(root.resolve("books")).content().contains(book().toString());
    }

    @Test
    void aTextStaysAsItIsInAColumnThatItSharesWithNumbers() {
        assertThat(jsonl("select list(reference order by _row) as both from entries where _key = 'a'"))
                .isEqualTo("{\"both\":[\"9.50\",\"007\"]}");
    }

    @Test
    void showsPendingWork() {
        assertThat(jsonl("select _key, name, due, wall_clock, state, _type, _value->>'id' as id from"
                        + " _timers where _key <> 'b'"))
                .isEqualTo("{\"_key\":\"a\",\"name\":\"wake\",\"due\":\"2030-01-31T12:00:00.124Z\",\"wall_clock\":true,"
                        + "\"state\":\"scheduled\",\"_type\":\"Wake\",\"id\":\"" + ID + "\"}");
        assertThat(jsonl("select list(_value->>'to' order by _key) as mails from _effects"))
                .isEqualTo("{\"mails\":[\"a\",\"b\",\"gone\"]}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "csv", "jsonl", "json"})
    void storedTextDrivesNoTerminal(String format) {
        for (String query : List.of(
                "select text, [text], _value from entities",
                "pivot entities on text",
                "select text::int from entities")) {
            CommandRun run = CommandRun.of("sql", copy, query, "--format", format);
            assertThat(run.out() + run.err()).contains("\\u001").doesNotContain("\u001b", "\u009b", "\u202e", "\0");
        }
    }

    @Test
    void csvHasNoFormulaUnlessAskedAndSaysWhatItHasChanged() {
        String query = "select '=1+1' as a, ' @x' as b, -5 as c, '' as d, null as e";

        CommandRun safe = CommandRun.of("sql", copy, query, "--format=csv").exits(0);
        assertThat(safe.out()).endsWith("\n\"'=1+1\",\"' @x\",-5,\"\",\n");
        assertThat(safe.err()).contains("2 texts were changed");
        assertThat(CommandRun.of("sql", copy, query, "--format=csv", "--keep-formulas")
                        .exits(0)
                        .out())
                .endsWith("\n\"=1+1\",\" @x\",-5,\"\",\n");
    }

    @Test
    void aQueryChangesNothingAndReachesNoOtherFile() throws IOException {
        Path other = Files.writeString(root.resolve("other.csv"), "secret\n1\n");
        for (String query : List.of(
                "from read_csv('" + other + "')",
                "copy entities to '" + root.resolve("written.csv") + "'",
                "attach '" + root.resolve("written.duckdb") + "'; select 1",
                "set enable_external_access = true; select 1",
                "delete from entities returning 1")) {
            assertThat(CommandRun.of("sql", copy, query).exits(2).err()).containsPattern("disabled|locked|read-only");
        }
        assertThat(root).isDirectoryNotContaining("glob:**/written*");
        assertThat(Files.getPosixFilePermissions(copy)).hasSize(2);
    }

    @Test
    void aQueryWithoutASavedCopyHasTheSameColumnsAndReachesNoOtherFile() throws IOException {
        Path other = Files.writeString(root.resolve("other.jsonl"), "{\"secret\":1}");
        for (String query : List.of(
                "from entities order by _key",
                "select _VALUE from payments order by _key, _row",
                "select exact, parts, count(*) from entities join numbers using (_key) group by all order by all")) {
            assertThat(nodes.run("n1", "sql --format=jsonl", query)
                            .exits(0)
                            .out()
                            .strip())
                    .isEqualTo(jsonl(query));
        }
        assertThat(nodes.run("n1", "sql", "from entities, read_json('" + other + "')")
                        .exits(2)
                        .err())
                .contains("disabled");
    }

    @Test
    void anErrorLateInAQueryPrintsNoRow() {
        String query = "select (case when range <> 500000 then '1' else 'x' end)::int from range(600000)";

        CommandRun run = CommandRun.of("sql", copy, query, "--format=jsonl").exits(2);

        assertThat(run.err()).contains("Conversion Error");
        assertThat(run.out()).isEmpty();
    }

    @Test
    void anUnknownTableLeadsToTheListOfTables() {
        assertThat(CommandRun.of("sql", copy, "select * from pets").exits(2).err())
                .contains("pets does not exist", "entities", "Leave out the query")
                .doesNotContain("Did you mean");
        assertThat(CommandRun.of("sql", copy).exits(0).out()).contains("entities");
    }

    @Test
    void aDatabaseThatIsNoSavedCopyIsNotReplaced() throws SQLException {
        Path own = root.resolve("own.duckdb");
        DriverManager.getConnection("jdbc:duckdb:" + own).close();

        assertThat(nodes.run("n1", "sql --save", own).exits(2).err()).contains("was not written by");
    }

    @Test
    void saysWhatIsWrongBeforeItCopiesAnything() throws IOException {
        Path precious = Files.writeString(root.resolve("precious"), "x");

        assertThat(nodes.run("n1", "sql", "select ) from x").exits(2).err())
                .contains("syntax error", "at character 8 of the query")
                .doesNotContain("Taking a backup");
        assertThat(nodes.run("n1", "sql --save", precious).exits(2).err()).contains("not a saved copy");
        assertThat(CommandRun.of("sql", copy, "select 1", "--driver", precious)
                        .exits(2)
                        .err())
                .contains("mvn -q dependency:copy -Dartifact=org.duckdb");
    }

    @Test
    void anImportKeepsWallClockTimesAndResetsATimeThatWasAhead() throws IOException {
        String definition = "--definition=" + SqlIT.class.getName() + ".things";
        Path export = root.resolve("export");
        nodes.run("n1", "export --out", export, definition).exits(0);
        Files.writeString(export, Files.readString(export).replaceFirst("(\"term\":\\d+,\"time\":\")\\d{4}", "$12099"));

        for (boolean resets : List.of(false, true)) {
            Path backup = root.resolve("imported-" + resets);
            CommandRun.of("import", export, "--out", backup, definition, "--reset-time=" + resets)
                    .exits(0);
            CommandRun.of("export", backup, "--out", root.resolve("again"), definition)
                    .exits(0);
            assertThat(Files.readString(root.resolve("again")).contains("\"time\":\"2099"))
                    .isNotEqualTo(resets);
            assertThat(CommandRun.of(
                                    "sql",
                                    backup,
                                    "select count(*) as n from _timers where wall_clock and due = '2030-01-31"
                                            + " 12:00:00.124Z'",
                                    "--json")
                            .exits(0)
                            .json()
                            .at("/rows/0/n")
                            .asInt())
                    .isEqualTo(2);
        }
    }
}
