package io.murmuration.bootstrap;

/** Thrown when a node cannot start. The message is meant for the operator: print it and exit with code 1. */
public final class NodeStartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the problem and its remedy
     * @param cause the underlying failure
     */
    public NodeStartException(String message, Throwable cause) {
        super(message, cause);
    }
}
