package io.murmuration.core.apply;

/** Ends the dry run of a fold that would send a command that no group accepts. */
public final class SentTooLarge extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SentTooLarge(String why) {
        super(why, null, false, false);
    }
}
