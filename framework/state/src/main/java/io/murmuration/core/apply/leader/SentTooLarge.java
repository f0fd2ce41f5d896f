package io.murmuration.core.apply.leader;

/** Describes the refusal of a fold that would send a command that no group accepts. */
public final class SentTooLarge extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SentTooLarge(String why) {
        super(why, null, false, false);
    }
}
