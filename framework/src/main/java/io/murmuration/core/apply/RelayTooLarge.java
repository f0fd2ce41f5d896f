package io.murmuration.core.apply;

/** Ends the dry run of a caller's command that would send a command that no group accepts. */
public final class RelayTooLarge extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RelayTooLarge(String why) {
        super(why, null, false, false);
    }
}
