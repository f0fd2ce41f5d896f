package io.murmuration.core.model;

/**
 * Thrown when a safety rule is violated. The replica stops, because continuing could return wrong results or lose
 * acknowledged commands. The cause is a bug in this framework, or corruption that no checksum detected.
 */
public class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the violated rule and the values, as a full sentence
     */
    public InvariantViolation(String message) {
        super(message);
    }
}
