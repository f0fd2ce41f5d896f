package io.murmuration.http;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A value with each type that has a JSON form. */
record Everything(Numbers numbers, Texts texts, Times times, Containers containers, Figure figure, Page<Point> page) {
    /** In the form in which it is written. */
    static final String JSON = """
            {"numbers":{"flag":true,"tiny":-128,"small":32767,"whole":-2147483648,"wide":"9007199254740993",
            "single":0.1,"real":1.0E300,"huge":"123456789012345678901234567890","money":"0.10"},
            "texts":{"text":"<b>\\"é\\"\\n","letter":"x","bytes":"AQID","id":"123e4567-e89b-42d3-a456-426614174000",
            "link":"https://example.com/a","color":"RED","note":null},
            "times":{"instant":"2030-01-31T12:00:00.000000001Z","offset":"2030-01-31T12:00:00+01:00",
            "zoned":"2030-01-31T12:00:00+01:00[Europe/Paris]","local":"2030-01-31T12:00:00","date":"2030-01-31",
            "time":"12:00:00","month":"2030-01","duration":"PT-0.5S","period":"P1M","zone":"Europe/Paris"},
            "containers":{"list":["1","-9223372036854775808"],"set":["b","a"],"array":[1,2],
            "map":{"7":[{"x":1,"y":2}]},"sorted":{"RED":null},"maybe":{"x":3,"y":4},"count":"5"},
            "figure":{"type":"Group","parts":[{"type":"Point","x":1,"y":2},{"type":"Color","value":"GREEN"}]},
            "page":{"items":[{"x":5,"y":6}],"next":{"items":[],"next":null}}}""".replace("\n", "");

    record Numbers(
            boolean flag,
            byte tiny,
            short small,
            int whole,
            long wide,
            float single,
            double real,
            BigInteger huge,
            BigDecimal money) {}

    @SuppressWarnings("ArrayRecordComponent") // arrays have a JSON form too
    record Texts(
            String text,
            char letter,
            byte[] bytes,
            UUID id,
            URI link,
            Color color,
            @Nullable String note) {}

    record Times(
            Instant instant,
            OffsetDateTime offset,
            ZonedDateTime zoned,
            LocalDateTime local,
            LocalDate date,
            LocalTime time,
            YearMonth month,
            Duration duration,
            Period period,
            ZoneId zone) {}

    @SuppressWarnings("ArrayRecordComponent") // arrays have a JSON form too
    record Containers(
            List<Long> list,
            Set<String> set,
            int[] array,
            Map<Integer, List<Point>> map,
            SortedMap<Color, Optional<String>> sorted,
            Optional<Point> maybe,
            OptionalLong count) {}

    sealed interface Figure {}

    record Point(int x, int y) implements Figure {}

    record Group(List<Figure> parts) implements Figure {}

    enum Color implements Figure {
        RED,
        GREEN
    }

    record Page<T>(List<T> items, Optional<Page<T>> next) {}
}
