package io.murmuration.testkit.sim;

/**
 * An invariant does not hold, or the group did not recover from its faults. The message tells seed, step, the invariant
 * in one sentence with its section, and the last events.
 *
 * @since 0.1.0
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
     * Which invariant.
     *
     * @return its name, as docs/internals/verification.md lists it
     */
    public String invariant() {
        return invariant;
    }
}
