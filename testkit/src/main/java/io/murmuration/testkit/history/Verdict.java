package io.murmuration.testkit.history;

import java.util.List;

/**
 * The result of a linearizability check.
 *
 * @param kind whether the history is linearizable
 * @param explanation a description of the violations and their operations, of what remains undecided, or of how much
 *     was checked
 * @param undecided the partitions that were not decided, sorted; never empty if the kind is {@link Kind#UNDECIDED}
 */
public record Verdict(Kind kind, String explanation, List<String> undecided) {
    /** The three verdicts. */
    public enum Kind {
        /** There is an order of all operations that respects real time and produces every answer. */
        LINEARIZABLE,
        /** There is no valid order, or the order given by the answers' indices is invalid. */
        VIOLATED,
        /** No violation was found, but some partitions could not be decided. */
        UNDECIDED
    }

    /** Copies and sorts the list. */
    public Verdict {
        undecided = undecided.stream().sorted().toList();
    }

    /**
     * Asserts that the history is linearizable.
     *
     * @throws AssertionError with the explanation, if the verdict is VIOLATED or UNDECIDED
     */
    public void requireLinearizable() {
        if (kind != Kind.LINEARIZABLE) {
            throw new AssertionError(kind + ": " + explanation);
        }
    }
}
