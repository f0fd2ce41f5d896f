package io.murmuration.testkit.sim.node;

/** Carries the failure of a check out of a read function, whose ordinary failures production ignores. */
final class FailedCheck extends Error {
    private static final long serialVersionUID = 1L;

    FailedCheck(Throwable failure) {
        super(null, failure, false, false);
    }

    /** Throws the original failure. */
    void rethrow() {
        if (getCause() instanceof RuntimeException exception) {
            throw exception;
        }
        throw getCause() instanceof Error error ? error : this;
    }
}
