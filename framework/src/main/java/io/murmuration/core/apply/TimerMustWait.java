package io.murmuration.core.apply;

/** Ends the dry run of a timer that would emit an effect for which the backlog has no room. */
public final class TimerMustWait extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The name of the effect's key. */
    public final String queue;

    TimerMustWait(String queue) {
        super(null, null, false, false);
        this.queue = queue;
    }
}
