package io.murmuration.data.release;

import io.murmuration.core.model.text.Printable;
import io.murmuration.data.release.Rollback.Outlook;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects differences, each once however many shards and values have it. Not thread-safe. */
public final class ReleaseReport {

    private static final int EXAMPLE_CHARS_MAX = 1_000;

    /** The line of the rollback names no more than these. */
    private static final int NAMES_MAX = 8;

    private final Set<Line> lines = new LinkedHashSet<>();
    private final Set<Line> refuted = new HashSet<>();
    private final Map<Line, Occurrences> counted = new LinkedHashMap<>();
    private final Set<String> unchecked = new LinkedHashSet<>();

    /** The differences that need a step, but leave a rollback possible. Any other that is not safe ends it. */
    private final Set<Line> reversible = new HashSet<>();

    private final Set<String> obstacles = new LinkedHashSet<>();
    private final Set<String> additions = new LinkedHashSet<>();
    private final Set<String> unknowns = new LinkedHashSet<>();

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

    /** Adds a difference that the previous release can live with. */
    public void addReversible(Verdict verdict, String message) {
        add(verdict, message);
        reversible.add(new Line(verdict, message));
    }

    /** Notes why the previous release cannot return, and what would let it. */
    void endsRollback(String sentences) {
        obstacles.add(sentences);
    }

    /** Notes something that the previous release lacks, as a noun phrase. */
    void endsRollbackOnceUsed(String addition) {
        additions.add(addition);
    }

    /** Notes what could not be compared, and might end the rollback. */
    void hidesRollback(String sentence) {
        skipped(sentence);
        unknowns.add(sentence);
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
                        Printable.error(found.first().replaceAll("\\s+", " "), EXAMPLE_CHARS_MAX)))));
        all.sort(Comparator.comparing(Line::verdict));
        return all;
    }

    /** Says whether the previous release can return. It has no influence on the verdicts. */
    public Rollback rollback() {
        if (worst() == Verdict.BREAKING) {
            return new Rollback(
                    Outlook.NOT_POSSIBLE, List.of("The release is breaking. Correct that, and check it again."));
        }
        List<String> reasons = new ArrayList<>(obstacles);
        if (!additions.isEmpty()) {
            int more = additions.size() - NAMES_MAX;
            reasons.add("The previous release cannot read data that uses "
                    + additions.stream().limit(NAMES_MAX).collect(Collectors.joining(", or "))
                    + (more > 0 ? ", or " + more + " further additions" : "")
                    + ". To keep a rollback possible, first deploy a release that declares this but does not use it.");
        }
        if (lines().stream().anyMatch(line -> line.verdict() == Verdict.STEP && !reversible.contains(line))) {
            reasons.add("A difference that needs a step changes data or its meaning. Deploy it by itself, so that a"
                    + " rollback of the other changes stays possible.");
        }
        if (!reasons.isEmpty()) {
            return new Rollback(Outlook.NOT_POSSIBLE, reasons);
        }
        return unknowns.isEmpty()
                ? new Rollback(
                        Outlook.POSSIBLE,
                        List.of("The previous release reads all that this one can store, unless a"
                                + " constructor now accepts more."))
                : new Rollback(Outlook.UNKNOWN, List.copyOf(unknowns));
    }

    public Verdict worst() {
        return lines().stream().map(Line::verdict).findFirst().orElse(Verdict.SAFE);
    }
}
