package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.tool.cli.CommandException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports what psql writes, and runs the SQL that each refusal advises. */
@Tag("slow")
@Tag("cpu")
final class PostgresImportIT extends DataFiles {
    record Address(String postalCode, Optional<Duration> walk) {}

    record Span(int low, int high) {}

    sealed interface Payment {}

    record Card(String lastDigits) implements Payment {}

    record Wide(
            Optional<String> words,
            Optional<Character> letter,
            Optional<Long> whole,
            Optional<Map<String, Integer>> counts,
            Optional<BigDecimal> exact,
            Optional<Double> wide,
            Optional<Float> narrow,
            Optional<Instant> instant,
            Optional<OffsetDateTime> zoned,
            Optional<LocalDateTime> wall,
            Optional<LocalDate> born,
            Optional<LocalTime> clock,
            Optional<OffsetTime> radio,
            Optional<Timestamp> stamp,
            Optional<Date> millis,
            Optional<Time> seconds,
            Optional<Duration> grace,
            Optional<Period> term,
            Optional<byte[]> bytes,
            Optional<boolean[]> flags,
            Optional<UUID> uuid,
            Optional<List<String>> tags,
            Optional<List<List<Optional<String>>>> grid,
            Optional<Map<String, Optional<String>>> pairs,
            Optional<Address> address,
            Optional<List<Address>> former,
            Optional<Span> span,
            Optional<Payment> payment) {}

    record Touch(String id) implements Command<Void> {}

    /** An expression, and the value that a field must get from it. */
    record Sample(String field, String sql, Object value) {
        String query() {
            return "select 1 as id, " + sql + " as " + field;
        }
    }

    /** A command of psql with QUERY in it, and the options that its output needs. */
    record Writer(String command, String options) {}

    private static final String SERVER = System.getenv("MURMURATION_POSTGRES");
    private static final String CSV = "\\copy (QUERY) to stdout with (format csv, header)";
    private static final String ROWS = "select row_to_json(t) from (QUERY) t";
    private static final String ALL = "select json_agg(t) from (QUERY) t";
    private static final String TEXT = "\\copy (QUERY) to stdout with (header)";
    private static final String HARD = " \"Zoë\" \\n \\N {a,b};|\t\r\n\b\f\013\\.\n😀\\";
    private static final String HARD_SQL =
            "convert_from(decode('" + HexFormat.of().formatHex(HARD.getBytes(UTF_8)) + "', 'hex'), 'UTF8')";
    private static final Address HOME = new Address("A 1", Optional.of(Duration.ofMinutes(5)));
    private static final String HOME_SQL = "(select 'A 1' as postal_code, interval '5 min' as walk) a";

    static final List<Writer> WRITERS = List.of(
            new Writer(CSV, "--null="),
            new Writer(
                    CSV.replace("header", "header, null 'nil', delimiter ';', force_quote *"),
                    "--format csv --null nil"),
            new Writer(TEXT, "--format text"),
            new Writer(TEXT.replace("header", "header, null 'nil', delimiter ','"), "--format text --null nil"),
            new Writer(ROWS, ""),
            new Writer(ALL, ""),
            new Writer("select jsonb_pretty(jsonb_agg(t)) from (QUERY) t", ""),
            new Writer("\\copy (" + ROWS + ") to stdout", "--format text"),
            new Writer(TEXT.replace("QUERY", ALL), "--format text"),
            new Writer(CSV.replace("QUERY", ROWS), ""),
            new Writer("\\copy (" + ALL + ") to stdout csv", ""));

    private static final List<Sample> EXACT = List.of(
            new Sample("words", HARD_SQL, HARD),
            new Sample("words", "''", ""),
            new Sample("words", "chr(92) || 'N'", "\\N"),
            new Sample("words", "int4range(1, 5)::text", "[1,5)"),
            new Sample("letter", "' '::char(1)", ' '),
            new Sample("whole", "9223372036854775807", Long.MAX_VALUE),
            new Sample("exact", "9.500", new BigDecimal("9.500")),
            new Sample("exact", "0.12345678901234567890123", new BigDecimal("0.12345678901234567890123")),
            new Sample("wide", "'NaN'::float8", Double.NaN),
            new Sample("wide", "'-Infinity'::float8", Double.NEGATIVE_INFINITY),
            new Sample("wide", "0.1::float8 + 0.2", 0.1 + 0.2),
            new Sample("wide", "5e-324::float8", Double.MIN_VALUE),
            new Sample("narrow", "0.1::float4", 0.1f),
            new Sample(
                    "instant",
                    "timestamptz '2030-01-31 12:00:00.123456Z'",
                    Instant.parse("2030-01-31T12:00:00.123456Z")),
            new Sample("instant", "timestamptz '0044-03-15 12:00Z BC'", Instant.parse("-0043-03-15T12:00:00Z")),
            new Sample("instant", "timestamptz '20000-01-01 12:00Z'", Instant.parse("+20000-01-01T12:00:00Z")),
            new Sample("zoned", "timestamptz '1880-01-01 12:00'", OffsetDateTime.parse("1880-01-01T12:00+00:53:28")),
            new Sample("wall", "timestamp '0001-02-29 01:02:03.5 BC'", LocalDateTime.parse("0000-02-29T01:02:03.5")),
            new Sample("born", "date '4713-01-01 BC'", LocalDate.of(-4712, 1, 1)),
            new Sample("born", "date '5874897-12-31'", LocalDate.of(5874897, 12, 31)),
            new Sample("clock", "time '23:59:59.999999'", LocalTime.parse("23:59:59.999999")),
            new Sample("radio", "timetz '12:00+01'", OffsetTime.parse("12:00+01:00")),
            new Sample("radio", "timetz '12:00-00:53:28'", OffsetTime.parse("12:00-00:53:28")),
            new Sample(
                    "stamp",
                    "timestamptz '2030-01-31 12:00:00.123456Z'",
                    Timestamp.from(Instant.parse("2030-01-31T12:00:00.123456Z"))),
            new Sample(
                    "grace", "interval '1 day -0.000001 s'", Duration.ofDays(1).minusNanos(1_000)),
            new Sample("bytes", "decode('005cff', 'hex')", new byte[] {0, 92, -1}),
            new Sample("bytes", "''::bytea", new byte[0]),
            new Sample("flags", "array[true, false]", new boolean[] {true, false}),
            new Sample("uuid", "'" + new UUID(1, 2) + "'::uuid", new UUID(1, 2)),
            new Sample("tags", "array[" + HARD_SQL + ", '', 'NULL', 'a']", List.of(HARD, "", "NULL", "a")),
            new Sample("tags", "'{}'::text[]", List.of()),
            new Sample(
                    "grid",
                    "array[[" + HARD_SQL + "], [null]]",
                    List.of(List.of(Optional.of(HARD)), List.of(Optional.empty()))),
            new Sample(
                    "pairs",
                    "hstore(array[" + HARD_SQL + ", 'NULL', 'a_b', null])",
                    Map.of(HARD, Optional.of("NULL"), "a_b", Optional.empty())),
            new Sample("pairs", "''::hstore", Map.of()),
            new Sample("address", "(select to_jsonb(a) from " + HOME_SQL + ")", HOME),
            new Sample(
                    "former",
                    "(select json_agg(a) from " + HOME_SQL + ", generate_series(1, 2))",
                    List.of(HOME, HOME)));

    static final List<Sample> ADVISED = List.of(
            new Sample("exact", "(-1234.5)::money", new BigDecimal("-1234.50")),
            new Sample("exact", "'NaN'::numeric", null),
            new Sample("exact", "'-Infinity'::numeric", null),
            new Sample("whole", "12.00", 1200L),
            new Sample("whole", "12.49", 1249L),
            new Sample("whole", "1234567890123450::float8", 1234567890123450L),
            new Sample("wide", "9007199254740993", 9007199254740992d),
            new Sample("narrow", "16777217", 16777216f),
            new Sample("instant", "timestamptz 'infinity'", null),
            new Sample("born", "date '-infinity'", null),
            new Sample("instant", "timestamp '1970-01-01'", Instant.EPOCH),
            new Sample("instant", "date '1970-01-01'", Instant.EPOCH),
            new Sample("wall", "timestamptz '2030-01-31 12:00'", LocalDateTime.parse("2030-01-31T12:00")),
            new Sample("born", "timestamp '2030-01-31 12:00'", LocalDate.of(2030, 1, 31)),
            new Sample("clock", "time '24:00'", LocalTime.parse("23:59:59.999999")),
            new Sample("clock", "timetz '12:00+01'", LocalTime.NOON),
            new Sample("radio", "time '12:00'", OffsetTime.parse("12:00Z")),
            new Sample("seconds", "time '12:00:00.5'", Time.valueOf(LocalTime.NOON)),
            new Sample("millis", "timestamptz '1970-01-01 00:00:00.123456Z'", Date.from(Instant.ofEpochMilli(123))),
            new Sample(
                    "grace",
                    "interval '1 month 0.000001 s'",
                    Duration.ofDays(30).plusNanos(1_000)),
            new Sample("term", "interval '1 month 49 hours'", Period.of(0, 1, 2)),
            new Sample("tags", "'[0:1]={a,b}'::text[]", List.of("a", "b")),
            new Sample("tags", "'{{a},{b}}'::text[]", List.of("a", "b")),
            new Sample("tags", "'{[1,3),[5,7)}'::int4multirange", List.of("[1,3)", "[5,7)")),
            new Sample("pairs", "json_build_object('a', 'b', 'a', 'c')", Map.of("a", Optional.of("c"))),
            new Sample("address", "(select a from " + HOME_SQL + ")", HOME),
            new Sample("span", "int4range(1, 5)", new Span(1, 5)),
            new Sample("payment", "json_build_object('last_digits', '07')", new Card("07")));

    @AutoClose
    private static Application application;

    private String settings = "";

    @BeforeAll
    static void start() throws ReflectiveOperationException {
        assumeThat(SERVER)
                .as("no PostgreSQL server to be used; .ci/with-postgres COMMAND starts one and names it")
                .isNotNull();
        application = Diaries.start(Entities.startingFrom(wide("", null), Touch.class, Touch::id)
                .on(Touch.class, (wide, touch, meta) -> Applied.of(wide))
                .build());
    }

    @ParameterizedTest
    @FieldSource("WRITERS")
    void everyValueArrivesExactly(Writer writer) throws Exception {
        psql("create extension if not exists hstore", "");
        StringJoiner rows = new StringJoiner(", ");
        List<String> fields = EXACT.stream().map(Sample::field).distinct().toList();
        for (Sample sample : EXACT) {
            rows.add(fields.stream()
                    .map(field -> field.equals(sample.field()) ? sample.sql() : "null")
                    .collect(Collectors.joining(", ", "(" + EXACT.indexOf(sample) + ", ", ")")));
        }
        String query = "select * from (values " + rows + ") v (id, " + String.join(", ", fields) + ")";
        Map<String, Object> read =
                read(writer.command(), query, writer.options()).values();
        assertThat(read).hasSameSizeAs(EXACT);
        for (Sample sample : EXACT) {
            check(sample, read.get(Integer.toString(EXACT.indexOf(sample))));
        }
        Path none = psql(writer.command(), query + " where false");
        Imported empty = Imported.from(
                application,
                Imported.options(Files.size(none) == 0 ? "--format json" : writer.options()),
                none.toString());
        assertThat(empty.values()).isEmpty();
        assertThat(empty.warnings()).singleElement().asString().contains("is empty");
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "postgres_verbose", "sql_standard", "iso_8601"})
    void intervalsKeepTheSignOfEachPart(String style) throws Exception {
        settings = "-c intervalstyle=" + style;
        Map<String, Object> read = read(
                        CSV,
                        "select concat_ws(' ', m, d, s) as id, make_interval(days => d, secs => s) as grace,"
                                + " make_interval(months => m, days => d) as term from"
                                + " unnest(array[-14, -1, 0, 1, 12]) m,"
                                + " unnest(array[-3, 0, 1]) d, unnest(array[-360061.000001,"
                                + " -60, -0.5, 0, 0.5, 1, 3661.25]) s",
                        "")
                .values();
        assertThat(read).hasSize(105).allSatisfy((key, value) -> {
            String[] parts = key.split(" ", -1);
            int days = Integer.parseInt(parts[1]);
            assertThat(((Wide) value).grace())
                    .contains(Duration.ofDays(days)
                            .plusNanos(
                                    new BigDecimal(parts[2]).movePointRight(9).longValueExact()));
            assertThat(((Wide) value).term())
                    .contains(Period.of(0, Integer.parseInt(parts[0]), days).normalized());
        });
    }

    @ParameterizedTest
    @FieldSource("ADVISED")
    void theAdvisedExpressionWorks(Sample sample) throws Exception {
        follow(CSV, sample);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SQL,DMY", "SQL,MDY", "Postgres,DMY", "Postgres,MDY", "German"})
    void anotherDateStyleIsNeverGuessed(String style) throws Exception {
        settings = "-c datestyle=" + style;
        follow(CSV, new Sample("born", "date '2030-01-02'", LocalDate.of(2030, 1, 2)));
        follow(CSV, new Sample("instant", "timestamptz 'epoch'", Instant.EPOCH));
    }

    @Test
    void escapedBytesAreNeverTakenForBase64Silently() throws Exception {
        settings = "-c bytea_output=escape";
        follow(CSV, new Sample("bytes", "decode('005cff', 'hex')", new byte[] {0, 92, -1}));
        assertThat(read(CSV, "select 1 as id, 'abcd'::bytea as bytes", "").warnings())
                .singleElement()
                .asString()
                .contains("bytea_output = hex");
    }

    @Test
    void theAdviceForAWholeNumberRoundsNoOtherRow() throws Exception {
        String query = "select n as id, %s from unnest(array[%s]) with ordinality t (whole, n)";
        String advised = found(
                "In PostgreSQL, select (.*)\\.$",
                catchThrowableOfType(CommandException.class, () -> read(CSV, query.formatted("whole", "12.00"), ""))
                        .getMessage());
        assertThatThrownBy(() -> read(CSV, query.formatted(advised, "12.00, 0.125"), ""))
                .hasMessageContainingAll("line 3", "is not a whole number");
        assertThat(read(CSV, query.formatted(advised.replace("100", "1"), "12.00"), "")
                        .values())
                .containsValue(wide("whole", 12L));
    }

    @Test
    void aNumberThatIsTooLongGetsNoCast() {
        assertThatThrownBy(() -> read(CSV, "select 1 as id, 1e1200 as exact", ""))
                .hasMessageContaining("1,000 digits")
                .hasMessageNotContaining("::numeric");
    }

    @Test
    void aNullInAMapOrArrayHasItsOwnRemedy() throws Exception {
        psql("create extension if not exists hstore", "");
        for (String map : List.of("hstore(array['a', null, 'b', '1'])", "jsonb_build_object('a', null, 'b', 1)")) {
            leaveOut(new Sample("counts", map, Map.of("b", 1)), "json_strip_nulls(to_json(x))");
        }
        leaveOut(new Sample("tags", "array['a', null]", List.of("a")), "array_remove(x, null)");
    }

    private void leaveOut(Sample sample, String advice) throws Exception {
        assertThatThrownBy(() -> read(CSV, sample.query(), "")).hasMessageContaining(advice);
        String query = "select id, %s as %s from (%s) s (id, x)".formatted(advice, sample.field(), sample.query());
        check(sample, read(CSV, query, "").values().get("1"));
    }

    @Test
    void aBlankStringNeverBecomesNullSilently() throws Exception {
        follow(ROWS, new Sample("uuid", "' '::text", null));
    }

    @Test
    void aDocumentBecomesAStringAsItsText() throws Exception {
        follow(ROWS, new Sample("words", "jsonb_build_object('a', 1.50)", "{\"a\": 1.50}"));
    }

    @Test
    void theElementsOfAnOuterJoinOrACompositeArrayHaveARemedy() throws Exception {
        String join = "select 1 as id, json_agg(x) as former from (select) c left join (select 'A' as"
                + " postal_code) x on false";
        String filtered = "json_agg(x) filter (where x is distinct from null)";
        assertThatThrownBy(() -> read(CSV, join, "")).hasMessageContainingAll("former[0]", filtered);
        assertThat(read(CSV, join.replace("json_agg(x)", filtered), "").values())
                .containsValue(wide("", null));
        String array = "select 1 as id, array_agg(a) as former from " + HOME_SQL;
        assertThatThrownBy(() -> read(CSV, array, "")).hasMessageContaining("to_json(x)");
        assertThat(read(CSV, array.replace("(a)", "(to_json(a))"), "").values())
                .containsValue(wide("former", List.of(HOME)));
    }

    @Test
    void paddingStaysInAValueAndIsNoticedInAKey() throws Exception {
        String query = "select 'a'::char(3) as id, 'b'::char(3) as words";
        assertThatThrownBy(() -> read(CSV, query, "")).hasMessageContaining("trim(id)");
        assertThat(read(ROWS, query, "").warnings()).singleElement().asString().contains("trim(id)");
        assertThat(read(CSV, "select trim(id) as id, words from (" + query + ") t", "")
                        .values())
                .isEqualTo(Map.of("a", wide("words", "b  ")));
        assertThat(read(CSV, "select unnest(array[1, null]) as id", "").warnings())
                .singleElement()
                .asString()
                .contains("left out");
    }

    @ParameterizedTest
    @ValueSource(strings = {"chr(92)", "chr(10)", "chr(34) || chr(9)"})
    void theTextFormatIsNeverMisreadSilently(String words) throws Exception {
        String query = "select 1 as id, 'a' || " + words + " as words";
        assertThat(read(TEXT, query, "").warnings())
                .anySatisfy(warning -> assertThat(warning).contains("line 2", "--format text"));
        for (String command : List.of(
                TEXT.replace("QUERY", "QUERY, null as whole"),
                TEXT.replace("QUERY", ROWS),
                TEXT.replace("QUERY", ALL))) {
            assertThatThrownBy(() -> read(command, query, "")).hasMessageContaining("--format text");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\\copy (QUERY) to stdout",
                "\\copy (QUERY) to stdout csv",
                "\\copy (QUERY) to stdout binary",
                "QUERY",
                "\\t\nQUERY",
                "\\t\n\\a\nQUERY",
                "\\t\n\\a\n\\x\nQUERY",
                "\\t\n\\a\n" + ROWS,
                "\\t\n\\a\n" + ALL,
                "\\a\n" + ALL,
                "\\t\n" + ROWS
            })
    void anyOtherOutputNamesACommandThatWorks(String command) throws Exception {
        String query = "select generate_series(1, 2) as id, 'a' as words";
        String message = catchThrowableOfType(CommandException.class, () -> read(command, query, ""))
                .getMessage();
        String advised = found("use: (?:psql -XqAt -c ')?(.*?)'?\\.( |$)", message)
                .replace("'FILE'", "stdout")
                .replace("TABLE", "(QUERY)");
        assertThat(read(advised, query, "").values())
                .isEqualTo(Map.of("1", wide("words", "a"), "2", wide("words", "a")));
    }

    private void follow(String command, Sample sample) throws Exception {
        CommandException refusal =
                catchThrowableOfType(CommandException.class, () -> read(command, sample.query(), ""));
        assertThat(refusal).hasMessageContaining("field " + sample.field());
        String advised = found("In PostgreSQL, select (.*)\\.$", refusal.getMessage());
        check(
                sample,
                read(command, "select id, " + advised + " from (" + sample.query() + ") s", "")
                        .values()
                        .get("1"));
    }

    private static String found(String pattern, String message) {
        Matcher advice = Pattern.compile(pattern).matcher(message);
        assertThat(advice.find()).as(message).isTrue();
        return advice.group(1);
    }

    private static void check(Sample sample, Object read) throws ReflectiveOperationException {
        for (var field : Wide.class.getRecordComponents()) {
            Object value = ((Optional<?>) field.getAccessor().invoke(read)).orElse(null);
            assertThat(value)
                    .as(sample.sql())
                    .isEqualTo(field.getName().equals(sample.field()) ? sample.value() : null);
        }
    }

    private static Wide wide(String field, Object value) throws ReflectiveOperationException {
        return (Wide) Wide.class.getDeclaredConstructors()[0].newInstance(Stream.of(Wide.class.getRecordComponents())
                .map(each -> Optional.ofNullable(each.getName().equals(field) ? value : null))
                .toArray());
    }

    private Imported read(String command, String query, String options) throws Exception {
        return Imported.from(
                application, Imported.options(options), psql(command, query).toString());
    }

    private Path psql(String command, String query) throws Exception {
        Path out = next();
        ProcessBuilder psql = new ProcessBuilder(
                        "psql",
                        "-XqAt",
                        "-vON_ERROR_STOP=1",
                        "-Umurmuration",
                        SERVER.replace("jdbc:", "") + "/postgres")
                .redirectInput(Files.writeString(next(), command.replace("QUERY", query))
                        .toFile())
                .redirectOutput(out.toFile());
        psql.environment()
                .putAll(Map.of(
                        "PGPASSWORD",
                        "murmuration",
                        "PGCLIENTENCODING",
                        "UTF8",
                        "PGTZ",
                        "Europe/Berlin",
                        "PGOPTIONS",
                        settings));
        Process process = psql.start();
        String errors = new String(process.getErrorStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(errors).isZero();
        return out;
    }
}
