package io.murmuration.core.model.time;

/**
 * Thrown when a local actor has not responded within its timeout. A local timeout is never treated as a negative
 * response, because the operation may still complete. Instead the replica fails and restarts from its Store.
 */
public final class LocalTimeoutException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the unresponsive actor and the remedy, in full sentences
     */
    public LocalTimeoutException(String message) {
        super(message);
    }
}
