package io.murmuration.core.model;

/**
 * Thrown when Raft's guarantees do not hold between this replica and another, for example after a node was restored
 * from a backup.
 */
public final class ForkDetected extends InvariantViolation {

    private static final long serialVersionUID = 1L;

    private final long from;

    /**
     * Creates the exception.
     *
     * @param from the first index that is known to differ, or {@link Halt.Fork#UNKNOWN}
     * @param evidence how the fork was detected, as a sentence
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
