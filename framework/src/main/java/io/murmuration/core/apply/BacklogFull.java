package io.murmuration.core.apply;

/** Ends the dry run of a command that would emit an effect while the backlog is full. */
public final class BacklogFull extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BacklogFull(String why) {
        super(why, null, false, false);
    }
}
