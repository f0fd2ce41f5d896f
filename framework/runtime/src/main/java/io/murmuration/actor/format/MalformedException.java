package io.murmuration.actor.format;

/**
 * Signals that received or stored bytes do not match their format. The serializers convert it to a
 * {@code NotSerializableException}.
 */
public final class MalformedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private boolean unsupported;

    /**
     * Creates the exception.
     *
     * @param message a full sentence that states what is wrong with the bytes
     */
    public MalformedException(String message) {
        super(message);
    }

    /** Creates the exception for intact bytes in a format that only another release reads. */
    static MalformedException unsupported(String message) {
        MalformedException failure = new MalformedException(message);
        failure.unsupported = true;
        return failure;
    }

    /** {@return whether the cause is this release, and not corruption} */
    public boolean isUnsupported() {
        return unsupported;
    }
}
