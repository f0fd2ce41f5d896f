package io.murmuration.examples.bank.fleet;

/** Thrown if the nodes cannot be started or reached. The message gives the cause and the remedy. */
public final class FleetException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the problem and its remedy, as a full sentence
     */
    public FleetException(String message) {
        super(message);
    }
}
