package io.murmuration.testkit.mutants;

/**
 * A failure that a trial detected.
 *
 * @param by the violated invariant, CORE for a failure that a core detected, or a unit test
 * @param report the full failure message
 */
public record Finding(String by, String report) {
    /** Whether this matches an expectation: a name, or {@code NAME: part of the message}. */
    boolean isBy(String named) {
        int colon = named.indexOf(": ");
        return colon < 0
                ? by.equals(named)
                : by.equals(named.substring(0, colon)) && report.contains(named.substring(colon + 2));
    }

    @Override
    public String toString() {
        int line = report.indexOf("but:");
        String what = line < 0 ? report : report.substring(line + 4).strip();
        return by + ": " + what.lines().findFirst().orElse("");
    }
}
