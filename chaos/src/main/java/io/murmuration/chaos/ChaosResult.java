package io.murmuration.chaos;

import java.nio.file.Path;

/**
 * The result of a chaos run.
 *
 * @param outcome whether the run passed
 * @param explanation what was checked, or what went wrong
 * @param report the HTML report; the nodes' logs are in the same directory
 */
public record ChaosResult(Outcome outcome, String explanation, Path report) {
    /** The ways in which a run ends. */
    public enum Outcome {
        /** Every check passed. */
        PASSED,
        /** An answer was wrong, states differ, a node exited or did not recover, or a resource grew. */
        VIOLATED,
        /** The cluster did not start, or the workload or the runner failed. */
        SETUP_FAILED,
        /** Nothing was found, but the run proves nothing: it has no answers, no applied fault or no decided check. */
        INCONCLUSIVE
    }

    /**
     * Asserts that the run passed.
     *
     * @throws AssertionError with the explanation and the report's path, for any other outcome
     */
    public void requirePassed() {
        if (outcome != Outcome.PASSED) {
            throw new AssertionError(toString());
        }
    }

    @Override
    public String toString() {
        return outcome + ": " + explanation + "\nReport: " + report;
    }
}
