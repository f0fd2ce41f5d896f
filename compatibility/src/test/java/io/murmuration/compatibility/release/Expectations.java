package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** What a gate requires of this build: the lines that any release has recorded, after each {@link Correction}. */
record Expectations(List<String> recorded, List<String> required) {
    static Expectations of(String file) throws IOException {
        boolean json = file.startsWith("json");
        Set<String> recorded = new LinkedHashSet<>();
        for (Release release : EnumSet.range(json ? Release.V0_3_0 : Release.V0_1_0, Release.NEWEST)) {
            List<String> lines = release.recorded(file);
            recorded.addAll(json ? JsonFields.parse(lines).qualified() : lines);
        }
        Expectations expected = uncorrected(List.copyOf(recorded));
        for (Correction correction : Correction.ALL) {
            if (correction.file().equals(file)) {
                expected = expected.with(correction);
            }
        }
        return expected;
    }

    static Expectations uncorrected(List<String> recorded) {
        return new Expectations(recorded, recorded);
    }

    /** The right lines take the place of the wrong ones, because routes are requested in order. */
    Expectations with(Correction correction) {
        assertThat(correction.wrong().stream().filter(line -> !required.contains(line)))
                .as("stale corrections, whose lines no release has recorded")
                .isEmpty();
        return new Expectations(
                recorded,
                required.stream()
                        .flatMap(line ->
                                correction.wrong().contains(line) ? correction.right().stream() : Stream.of(line))
                        .distinct()
                        .toList());
    }

    /** The function reports those of the given lines that this build does not show. */
    void check(UnaryOperator<List<String>> missing) {
        assertThat(missing.apply(required))
                .as("released lines that this build lacks (if one was a bug, add a Correction)")
                .isEmpty();
        Set<String> kept = Set.copyOf(required);
        assertThat(recorded.stream()
                        .filter(line -> !kept.contains(line)
                                && missing.apply(List.of(line)).isEmpty()))
                .as("stale corrections, whose wrong lines this build still shows")
                .isEmpty();
    }
}
