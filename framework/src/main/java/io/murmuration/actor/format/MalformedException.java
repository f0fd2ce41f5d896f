package io.murmuration.actor.format;

/**
 * Signals that received or stored bytes do not match their format. The serializers convert it to a
 * {@code NotSerializableException}.
 */
public final class MalformedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message a full sentence that states what is wrong with the bytes
     */
    public MalformedException(String message) {
        super(message);
    }
}
