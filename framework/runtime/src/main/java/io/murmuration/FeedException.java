package io.murmuration;

/** Ends a stream of a {@link Feed} that cannot continue without a gap. */
public final class FeedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why the stream has ended. */
    public enum Reason {
        /** The retention has dropped events after the offset. */
        TRIMMED,
        /** The offset's events were lost in a restore or recovery, or it belongs to another group or shard. */
        LOST,
        /** This release cannot decode the next event or value. */
        UNREADABLE,
        /** The replica that was sending the state no longer holds it. Discard what has arrived, and start again. */
        INTERRUPTED
    }

    /** Why the stream has ended. */
    private final Reason reason;

    /**
     * Creates the exception.
     *
     * @param reason why the stream has ended
     * @param message the problem and its remedy
     */
    public FeedException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** {@return why the stream has ended} */
    public Reason reason() {
        return reason;
    }
}
