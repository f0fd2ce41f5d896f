package io.murmuration.examples.bank.demo;

import io.murmuration.examples.bank.cli.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints a demo's steps with their times, and collects its failed checks. Thread-safe. */
final class Report {
    private final Console console;
    private final List<String> failures = new ArrayList<>();
    private final long startedAt = System.nanoTime();

    Report(Console console) {
        this.console = console;
    }

    void say(String what) {
        long millis = (System.nanoTime() - startedAt) / 1_000_000;
        console.say(String.format(Locale.ROOT, "%5.1f s  %s", millis / 1000.0, what));
    }

    synchronized void holds(String what, List<String> problems) {
        say((problems.isEmpty() ? "  passed: " : "  FAILED: ") + what);
        problems.forEach(problem -> say("    " + problem));
        failures.addAll(problems);
    }

    synchronized void fail(String problem) {
        failures.add(problem);
    }

    synchronized List<String> failures() {
        return List.copyOf(failures);
    }
}
