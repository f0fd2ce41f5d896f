package io.murmuration;

/**
 * The base class of Murmuration's failures. For a command, the subclass is a guarantee: after a
 * {@link NotAppliedException} the command had no effect, and after an {@link OutcomeUnknownException} it may have taken
 * effect. A {@link DeclinedException} is the leader's refusal of an admin request. A {@link WatchException} ends a
 * stream and implies nothing about any command.
 */
public abstract sealed class MurmurationException extends RuntimeException
        permits NotAppliedException, OutcomeUnknownException, DeclinedException, WatchException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception without a stack trace. A trace would show Murmuration's thread instead of the caller's, and
     * would be most expensive under overload.
     *
     * @param message the problem and the remedy
     */
    protected MurmurationException(String message) {
        super(message, null, true, false);
    }
}
