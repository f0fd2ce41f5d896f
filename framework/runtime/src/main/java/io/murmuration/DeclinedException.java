package io.murmuration;

/**
 * The group's leader declined or abandoned an admin request. The message gives the cause and the remedy.
 *
 * <p>A declined membership change leaves the membership as it was. After a declined leadership transfer the leader
 * keeps leading, but a target that did not take over in time may still do so shortly afterwards.
 */
public final class DeclinedException extends MurmurationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the cause and the remedy
     */
    public DeclinedException(String message) {
        super(message);
    }
}
