package io.murmuration.benchmarks.soak;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Decides the exit code of the {@link Soak}. It keeps a count and one example of each problem. Thread-safe. */
final class SoakVerdict {
    private final Map<String, Tally> violations = new LinkedHashMap<>();
    private final Map<String, Tally> failures = new LinkedHashMap<>();
    private long offered;

    private record Tally(long count, String first) {
        Tally plus(Tally later) {
            return new Tally(count + later.count, first);
        }
    }

    synchronized void violated(String rule, String example) {
        violations.merge(rule, new Tally(1, example), Tally::plus);
    }

    synchronized boolean hasViolation() {
        return !violations.isEmpty();
    }

    synchronized void offered() {
        offered++;
    }

    synchronized void failed(String cause, String example) {
        failures.merge(cause, new Tally(1, example), Tally::plus);
    }

    synchronized long failedCommands() {
        return failures.values().stream().mapToLong(Tally::count).sum();
    }

    /** Returns the share of failed commands, followed by a line for each cause. */
    synchronized List<String> failures() {
        List<String> lines = lines(failures);
        lines.add(
                0,
                String.format(
                        Locale.ROOT,
                        "%,d of %,d commands failed (%.4f%%; must be under 0.1%%).",
                        failedCommands(),
                        offered,
                        100.0 * failedCommands() / Math.max(1, offered)));
        return lines;
    }

    /** Returns why the run has failed, or nothing if it has passed. */
    synchronized List<String> problems() {
        List<String> problems = lines(violations);
        if (offered == 0) {
            problems.add("The load did not start.");
        } else if (failedCommands() * 1_000 >= offered) {
            problems.add(failures().get(0));
        }
        return problems;
    }

    int exitCode() {
        return problems().isEmpty() ? 0 : 1;
    }

    private static List<String> lines(Map<String, Tally> tallies) {
        List<String> lines = new ArrayList<>();
        tallies.forEach((name, tally) ->
                lines.add(name + (tally.count() == 1 ? "" : " (" + tally.count() + " times)") + ": " + tally.first()));
        return lines;
    }
}
