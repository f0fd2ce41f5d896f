package io.murmuration.core.model;

/** Raft's guarantees do not hold between this replica and another, as happens after a node is restored from a copy. */
public final class ForkDetected extends InvariantViolation {

    private static final long serialVersionUID = 1L;

    private final long from;

    /**
     * States the evidence.
     *
     * @param from the first index that is known to differ, or {@link Halt.Fork#UNKNOWN}
     * @param evidence a sentence
     */
    public ForkDetected(long from, String evidence) {
        super(evidence);
        this.from = from;
    }

    /** {@return the reason for which the replica halts} */
    public Halt.Fork fork() {
        return new Halt.Fork(from, String.valueOf(getMessage()));
    }
}
