package io.murmuration.testkit.history;

import org.jspecify.annotations.Nullable;

/**
 * Checks a history for linearizability with a <em>witness</em>: the order given by the log indices in the answers. It
 * takes O(n log n) time, so it handles millions of operations. It is stricter than linearizability, because the indices
 * must also be correct:
 *
 * <ol>
 *   <li>If one operation returned before another was called, its index does not exceed the other's, and is lower if the
 *       other is a write.
 *   <li>No two writes have the same index.
 *   <li>The model produces every answer when the operations are replayed in index order, with reads after the write at
 *       their index.
 *   <li>If an {@link AppliedLog} is given, that log is replayed. It contains each acknowledged write at its index, no
 *       failed operation and no duplicates. It may contain an unknown write, at an index consistent with its call time.
 * </ol>
 *
 * <p>All indices must come from one log, so keep one history per group. Without an applied log, the index of an unknown
 * write cannot be determined. A partition with such a write, or with an answer that has no index, is not replayed: the
 * verdict is UNDECIDED and lists it for {@link SearchChecker}. The check runs on the calling thread and has no side
 * effects.
 */
public final class WitnessChecker {
    private WitnessChecker() {}

    /**
     * Checks the answers against each other.
     *
     * @param history the observed operations
     * @param model the sequential specification
     * @param <S> the model's state
     * @return the verdict
     */
    public static <S> Verdict check(History history, Model<S> model) {
        return judge(history, model, null);
    }

    /**
     * Checks the answers against the log that a replica applied.
     *
     * @param history the observed operations
     * @param model the sequential specification
     * @param log the applied operations and their indices
     * @param <S> the model's state
     * @return the verdict
     * @throws IllegalArgumentException if the log refers to an operation that is not in the history
     */
    public static <S> Verdict check(History history, Model<S> model, AppliedLog log) {
        return judge(history, model, log);
    }

    private static <S> Verdict judge(History history, Model<S> model, @Nullable AppliedLog log) {
        Violations violations = new Violations();
        IndexAssignment places = IndexAssignment.of(history, model, log, violations);
        places.checkRealTime(violations);
        Replay<S> replay = new Replay<>(model, places);
        replay.run(violations);
        if (!violations.isEmpty()) {
            return new Verdict(Verdict.Kind.VIOLATED, violations.text(), replay.leftToSearch());
        }
        if (!replay.leftToSearch().isEmpty()) {
            String left = "The search must decide " + replay.leftToSearch().size() + " partitions: "
                    + Violations.some(replay.leftToSearch()) + ". "
                    + (log == null
                            ? "Each has a write whose outcome is unknown or an answer without an index; pass the"
                                    + " applied log to place such writes."
                            : "Each has an answer without an index.");
            return new Verdict(Verdict.Kind.UNDECIDED, left, replay.leftToSearch());
        }
        return new Verdict(
                Verdict.Kind.LINEARIZABLE,
                "The order of the log indices gives every answer and respects real time, for " + replay.replayed()
                        + " operations.",
                replay.leftToSearch());
    }
}
