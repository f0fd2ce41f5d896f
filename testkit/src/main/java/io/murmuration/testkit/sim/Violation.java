package io.murmuration.testkit.sim;

/**
 * A simulation run violated an invariant, or the group did not recover after the faults. The message gives the seed,
 * the step, the invariant with its section of the Raft paper, and the last events.
 */
public final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final String invariant;

    /**
     * Creates a violation.
     *
     * @param invariant the name of the invariant
     * @param what what was observed instead
     */
    public Violation(String invariant, String what) {
        super(what);
        this.invariant = invariant;
    }

    /**
     * Creates a violation that an exception revealed.
     *
     * @param invariant the name of the invariant
     * @param what what was observed instead
     * @param cause the exception
     */
    public Violation(String invariant, String what, Throwable cause) {
        super(what, cause);
        this.invariant = invariant;
    }

    /**
     * Returns the violated invariant.
     *
     * @return its name, as listed in {@code docs/internals/verification.md}
     */
    public String invariant() {
        return invariant;
    }
}
