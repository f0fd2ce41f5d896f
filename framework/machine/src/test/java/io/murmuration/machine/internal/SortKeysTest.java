package io.murmuration.machine.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Index;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.Table;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SortKeysTest {
    enum Size {
        SMALL,
        LARGE
    }

    enum Renamed {
        NEW_NAME
    }

    private static void assertAscending(Object... values) {
        for (int at = 1; at < values.length; at++) {
            assertThat(Arrays.compareUnsigned(
                            CellKeys.part(SortKeys.of(values[at - 1])), CellKeys.part(SortKeys.of(values[at]))))
                    .as("%s before %s", values[at - 1], values[at])
                    .isNegative();
        }
    }

    @Test
    void numbersOfAllTypesSortByValue() {
        assertAscending(
                Double.NEGATIVE_INFINITY,
                -1e300,
                Long.MIN_VALUE,
                -101,
                -100,
                -10,
                new BigDecimal("-9.5"),
                -9,
                -Double.MIN_VALUE,
                0,
                0.1,
                Math.nextUp(0.1),
                (byte) 2,
                10,
                10.5f,
                Long.MAX_VALUE,
                BigInteger.TEN.pow(40),
                Double.POSITIVE_INFINITY,
                Double.NaN);
        assertThat(SortKeys.of(new BigDecimal("100.00")))
                .isEqualTo(SortKeys.of(100))
                .isEqualTo(SortKeys.of(100.0));
        assertThat(SortKeys.of(-0.0)).isEqualTo(SortKeys.of(0));
        Random random = new Random(1);
        assertAscending(new TreeSet<>(Stream.generate(() ->
                                BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), random.nextInt(-300, 300)))
                        .limit(2_000)
                        .toList())
                .toArray());
    }

    @Test
    void timesSortByTime() {
        assertAscending(
                Instant.MIN,
                Instant.ofEpochSecond(-1),
                Instant.ofEpochSecond(-1, 1),
                Instant.EPOCH,
                OffsetDateTime.parse("2030-01-01T10:00+05:00"),
                OffsetDateTime.parse("2030-01-01T09:00Z"),
                Instant.MAX);
        assertAscending(LocalDate.MIN, LocalDate.of(999, 1, 1), LocalDate.of(2030, 1, 1), LocalDate.MAX);
        assertAscending(Duration.ofMillis(-1), Duration.ofSeconds(9), Duration.ofMinutes(1));
    }

    @Test
    void textsSortByCodePointsAndListsByElements() {
        assertAscending("", "\0", "\1", "?", "a", "a\0", "ab", "\ud800", "\uff21", "\ud83d\udc5b");
        assertAscending(
                List.of("a"),
                Arrays.asList("a", null),
                List.of("a", -1),
                List.of("a", 9),
                List.of("a", 10),
                List.of("a\0", 0));
        assertAscending(Size.LARGE, Size.SMALL);
    }

    @Test
    void theStoredFormNeverChanges() {
        assertThat(HexFormat.of().formatHex(SortKeys.of(List.of(true, "a", 120, -1, Instant.ofEpochMilli(1_500)))))
                .isEqualTo("04" + "0b6100" + "088083313200" + "067f7eceff" + "088081313500");
        assertThat(HexFormat.of().formatHex(CellKeys.Space.ROW.key("t", "e\0", "0", "r")))
                .isEqualTo("ff0001" + "7400" + "65010100" + "3000" + "7200");
    }

    @Test
    void aRangeThatIsOlderThanAnAliasUsesTheFormerName() {
        Index<String, Object> index = Table.of("t", String.class).index("i", row -> row);
        RowRange<String> constant = index.is(Renamed.NEW_NAME);
        StoredConstants.register(Renamed.class, name -> "OLD_NAME");
        assertThat(RangeSpec.of(constant).source())
                .isEqualTo(RangeSpec.of(index.is("OLD_NAME")).source());
    }
}
