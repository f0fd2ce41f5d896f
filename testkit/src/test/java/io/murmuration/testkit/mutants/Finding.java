package io.murmuration.testkit.mutants;

/**
 * A failure that a trial detected.
 *
 * @param by the violated invariant, CORE for a failure that a core detected, or else the test that failed
 * @param report the full failure message
 */
public record Finding(String by, String report) {
    @Override
    public String toString() {
        int line = report.indexOf("but:");
        String what = line < 0 ? report : report.substring(line + 4).strip();
        return by + ": " + what.lines().findFirst().orElse("");
    }
}
