package io.murmuration.testkit.sim.node;

/**
 * Carries the failure of a check out of a read function. Production ignores whatever that throws, except for an error
 * that must end the node.
 */
final class FailedCheck extends InternalError {
    private static final long serialVersionUID = 1L;

    FailedCheck(Throwable failure) {
        super(null, failure);
    }

    /** Throws the original failure. */
    void rethrow() {
        if (getCause() instanceof RuntimeException exception) {
            throw exception;
        }
        throw getCause() instanceof Error error ? error : this;
    }
}
