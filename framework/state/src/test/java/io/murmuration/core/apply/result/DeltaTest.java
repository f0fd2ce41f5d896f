package io.murmuration.core.apply.result;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeltaTest {

    private static int sizeOf(String base, String value, String description) {
        byte[] delta = Delta.between(base.getBytes(ISO_8859_1), value.getBytes(ISO_8859_1));
        assertThat(Delta.apply(base.getBytes(ISO_8859_1), delta))
                .as(description)
                .isEqualTo(value.getBytes(ISO_8859_1));
        return delta.length;
    }

    private static String noise(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }

    @Test
    void aFewEditsAnywhereGiveASmallDelta() {
        for (int seed = 0; seed < 400; seed++) {
            Random random = new Random(seed);
            List<IntFunction<String>> elements = List.of(
                    at -> noise(random, 50),
                    at -> "x".repeat(50),
                    at -> "{id:" + at + ",name:item}",
                    at -> "{status:delivered,currency:EUR,warehouse:north,id:" + (100_000 + at) + "}");
            String base =
                    IntStream.range(0, 2_000).mapToObj(elements.get(seed % 4)).collect(Collectors.joining());
            StringBuilder value = new StringBuilder(base);
            for (int edit = random.nextInt(5); edit > 0; edit--) {
                int at = random.nextInt(value.length());
                value.replace(at, at + random.nextInt(80), noise(random, random.nextInt(80)));
            }
            assertThat(sizeOf(base, value.toString(), "seed " + seed))
                    .as("seed " + seed)
                    .isLessThan(1_000);
        }
    }

    @Test
    void aListThatLosesItsFirstElementAndGainsALastGivesASmallDelta() {
        IntFunction<String> from = first -> IntStream.range(first, first + 10_000)
                .mapToObj(at -> "{status:delivered,currency:EUR,warehouse:north,id:" + at + "}")
                .collect(Collectors.joining());

        assertThat(sizeOf(from.apply(100_000), from.apply(100_001), "the list")).isLessThan(300);
    }

    @Test
    void unrelatedAndShortValuesSurvive() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            String value = noise(random, random.nextInt(200));
            assertThat(sizeOf(noise(random, random.nextInt(200)), value, "seed " + seed))
                    .isLessThan(value.length() + 10);
        }
    }

    @Test
    void theBaseIsFoundAfterALongInsertion() {
        Random random = new Random(1);
        String base = noise(random, 300_000);

        assertThat(sizeOf(base, noise(random, 100_000) + base + "end", "the insertion"))
                .isLessThan(100_100);
    }
}
