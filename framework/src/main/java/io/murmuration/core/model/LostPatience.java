package io.murmuration.core.model;

/**
 * Thrown when a local actor has not responded within its timeout. A local timeout is never treated as a negative
 * response, because the operation may still complete. Instead the replica fails and restarts from its Store.
 */
public final class LostPatience extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the unresponsive actor and the remedy, in full sentences
     */
    public LostPatience(String message) {
        super(message);
    }
}
