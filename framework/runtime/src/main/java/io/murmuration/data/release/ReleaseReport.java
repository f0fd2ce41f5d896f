package io.murmuration.data.release;

import io.murmuration.core.model.text.Printable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Collects differences, each once however many shards and values have it. Not thread-safe. */
public final class ReleaseReport {

    private static final int EXAMPLE_CHARS_MAX = 1_000;

    private final Set<Line> lines = new LinkedHashSet<>();
    private final Set<Line> refuted = new HashSet<>();
    private final Map<Line, Occurrences> counted = new LinkedHashMap<>();
    private final Set<String> unchecked = new LinkedHashSet<>();

    /** A difference, with its remedy unless it is safe. */
    public record Line(Verdict verdict, String message) {
        @Override
        public String toString() {
            return verdict.label() + ": " + message;
        }
    }

    private record Occurrences(long count, String first) {}

    public void add(Verdict verdict, String message) {
        lines.add(new Line(verdict, message));
    }

    /** Adds a safe difference, unless the condition fails for any shard. */
    void safeIfAlways(boolean condition, String message) {
        (condition ? lines : refuted).add(new Line(Verdict.SAFE, message));
    }

    /** Counts one value with a problem. Only the example may differ between values. */
    void count(Verdict verdict, String message, String example) {
        counted.merge(
                new Line(verdict, message),
                new Occurrences(1, example),
                (known, next) -> new Occurrences(known.count() + 1, known.first()));
    }

    public void skipped(String sentence) {
        unchecked.add(sentence);
    }

    /** Says what could not be compared. */
    public List<String> unchecked() {
        return List.copyOf(unchecked);
    }

    /** The differences, beginning with the worst. */
    public List<Line> lines() {
        List<Line> all = new ArrayList<>(lines);
        all.removeAll(refuted);
        counted.forEach((line, found) -> all.add(new Line(
                line.verdict(),
                String.format(
                        Locale.ROOT,
                        "%s The backup has %,d, such as this one. %s",
                        line.message(),
                        found.count(),
                        Printable.of(found.first().replaceAll("\\s+", " "), EXAMPLE_CHARS_MAX)))));
        all.sort(Comparator.comparing(Line::verdict));
        return all;
    }

    public Verdict worst() {
        return lines().stream().map(Line::verdict).findFirst().orElse(Verdict.SAFE);
    }
}
