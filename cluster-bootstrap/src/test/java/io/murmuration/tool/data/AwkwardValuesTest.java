package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Table;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TimeZone;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever a group can store comes back from an export with the same bytes, wherever it is stored. */
final class AwkwardValuesTest extends DataFiles {
    sealed interface Value {}

    @SuppressWarnings("ArrayRecordComponent") // compared as stored bytes
    record Text(String text, Character letter, byte[] bytes) implements Value {}

    record Numbers(Double wide, Float narrow, Long whole, BigInteger big, BigDecimal exact) implements Value {}

    record Times(Timestamp stamp, java.util.Date any, Date day, Time time, Instant at) implements Value {}

    record Many(List<Value> list, Optional<Value> maybe) implements Value {}

    record Maps(Map<String, Value> byText, Map<Double, Value> byNumber, Map<List<String>, Value> byList)
            implements Value {}

    record Box(Value value, Box inner) {}

    record Put(String key, String name, Box box) implements Command<Box> {}

    private static final Table<Box> ROWS = Table.of("rows", Box.class);
    private static final Application APPLICATION = Application.start(
            Entities.startingFrom(new Box(null, null), Put.class, Put::key)
                    .table(ROWS)
                    .onRows(Put.class, (box, rows, put, meta) -> {
                        rows.put(ROWS, put.key(), put.box());
                        return Applied.of(put.box(), put.box())
                                .schedule(put.name(), Duration.ofSeconds(Long.MAX_VALUE), put)
                                .emit(put.name(), put.box())
                                .publish(put.box());
                    })
                    .emitting(Box.class)
                    .publishing(Box.class, Duration.ofDays(1), 64 << 20)
                    .build(),
            AwkwardValuesTest.class.getClassLoader());

    private final Random random = new Random(0);

    @AfterAll
    static void stop() {
        APPLICATION.close();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("seeds", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomValuesSurvive(long seed) throws IOException {
        random.setSeed(seed);
        requireRoundTrip(
                Stream.generate(() -> new Box(value(3), null)).limit(20).toList());
    }

    @Test
    void theDeepestValueSurvives() {
        Box box = null;
        for (int depth = 1; depth < 1_000; depth++) {
            box = new Box(null, box);
        }
        List<Box> deepest = List.of(box);
        Failures.explained(() -> {
            requireRoundTrip(deepest);
            return deepest;
        });
    }

    @Test
    void longTextsAndKeysWithEqualHashesSurvive() throws IOException {
        Map<String, Value> colliding = new LinkedHashMap<>();
        for (int n = 1_024; n < 2_048; n++) {
            colliding.put(Integer.toBinaryString(n).replace("0", "Ab").replace("1", "BA"), null);
        }
        requireRoundTrip(List.of(
                new Box(new Maps(colliding, null, null), null),
                new Box(
                        new Maps(Map.of("k".repeat(51_000), new Text("\n".repeat(9_000), null, null)), null, null),
                        null)));
    }

    @Test
    void aSqlDateKeepsItsDayWestOfGreenwich() throws IOException {
        TimeZone original = TimeZone.getDefault();
        try {
            TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
            FoldedService before = filled(List.of(
                    new Box(new Times(null, null, Date.valueOf("2030-01-31"), Time.valueOf("01:02:03"), null), null)));
            Path backup = before.backUp(next());
            TimeZone.setDefault(TimeZone.getTimeZone("America/New_York"));
            Path export = export(APPLICATION, backup);
            assertThat(export).content().contains("2030-01-31", "01:02:03");
            TimeZone.setDefault(TimeZone.getTimeZone("America/New_York"));
            assertThat(imported(export).cells()).isEqualTo(before.cells());
        } finally {
            TimeZone.setDefault(original);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"2030-01-31T12:00:00.123456Z", "2030-01-31 13:00:00.123456+01", "2030-01-31T12:00:00.123456"})
    void aTimestampWithoutItsTagKeepsItsMicroseconds(String text) throws IOException {
        assertThat(APPLICATION.json.read(Timestamp.class, ('"' + text + '"').getBytes(UTF_8)))
                .isEqualTo(Timestamp.from(Instant.parse("2030-01-31T12:00:00.123456Z")));
    }

    private void requireRoundTrip(List<Box> boxes) throws IOException {
        FoldedService before = filled(boxes);
        FoldedService after = imported(export(APPLICATION, before.backUp(next())));
        assertThat(after.cells()).isEqualTo(before.cells());
        var expected = before.shards.get(0);
        var actual = after.shards.get(0);
        assertThat(actual.managed().timers.copy())
                .extracting("key", "dueMillis", "command")
                .containsExactlyInAnyOrderElementsOf(expected.managed().timers.copy().stream()
                        .map(timer -> tuple(timer.key(), timer.dueMillis(), timer.command()))
                        .toList());
        assertThat(actual.managed().effects.copy())
                .isEqualTo(expected.managed().effects.copy());
        assertThat(export(APPLICATION, after.backUp(next())))
                .hasSameBinaryContentAs(export(APPLICATION, before.backUp(next())));
    }

    private FoldedService imported(Path export) throws IOException {
        return new FoldedService(APPLICATION, layout(0), random).restore(importAs(APPLICATION, export, layout(0)));
    }

    private FoldedService filled(List<Box> boxes) {
        FoldedService service = new FoldedService(APPLICATION, layout(0), random);
        for (int n = 0; n < boxes.size(); n++) {
            String key = pick(" ", "\0", "//", "😀", "\u2028\r\n", "\uFEFF", "%2F", "x".repeat(250)) + n;
            assertThat(service.ask(0, key, new Put(key, String.valueOf(text()), boxes.get(n))))
                    .isInstanceOf(Box.class);
        }
        return service;
    }

    private Value value(int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 7)) {
            case 0 -> null;
            case 1 -> new Text(text(), pick(null, '\0', ' ', '\uDC00'), pick(null, new byte[0], new byte[] {-1}));
            case 2 ->
                new Numbers(
                        number(),
                        pick(null, Float.NaN, Float.MIN_VALUE, -0f),
                        pick(null, Long.MIN_VALUE),
                        pick(null, BigInteger.ONE, BigInteger.TEN.pow(1_200).negate()),
                        pick(
                                null,
                                new BigDecimal("1.200"),
                                new BigDecimal("0E-9"),
                                BigDecimal.valueOf(1, -2_000_000_000),
                                new BigDecimal("0." + "3".repeat(1_100))));
            case 3 ->
                new Times(
                        stamp(),
                        stamp(),
                        null,
                        pick(null, Time.valueOf("23:59:59")),
                        pick(null, Instant.MIN, Instant.MAX));
            case 4, 5 ->
                new Many(
                        pick(null, List.of(), Arrays.asList(value(depth - 1), value(depth - 1))),
                        Optional.ofNullable(value(depth - 1)));
            default ->
                new Maps(
                        map(this::text, depth),
                        map(this::number, depth),
                        map(() -> Arrays.asList(text(), text()), depth));
        };
    }

    private <K> Map<K, Value> map(Supplier<K> keys, int depth) {
        Map<K, Value> map = new LinkedHashMap<>();
        for (int left = random.nextInt(3); left > 0; left--) {
            map.put(keys.get(), value(depth - 1));
        }
        return map;
    }

    private String text() {
        return pick(
                null,
                "",
                " ",
                "null",
                "\uD800",
                "\uDC00\\",
                "\uD800a",
                "😀",
                "\0\r\n\u2028",
                "/~0",
                "0",
                "é".repeat(300));
    }

    private Double number() {
        return pick(null, Double.NaN, Double.NEGATIVE_INFINITY, -0.0, Double.MIN_VALUE, Double.MAX_VALUE, 0.1);
    }

    private Timestamp stamp() {
        return pick(
                null, Timestamp.from(Instant.ofEpochSecond(random.nextLong() >> 24, random.nextInt(1_000_000_000))));
    }

    @SafeVarargs
    private <T> T pick(T... all) {
        return all[random.nextInt(all.length)];
    }
}
