package io.murmuration;

/**
 * The command was sent, but no definite answer arrived before the timeout. It may have taken effect, or may still do
 * so.
 *
 * <p>If it was sent with an {@linkplain GroupClient#ask(String, io.murmuration.machine.Command) idempotency key}, send
 * it again with the same key. Without one, sending it again can apply it twice. You can also read the state to look for
 * the command's effect, but an effect that is missing may still appear later.
 */
public sealed class OutcomeUnknownException extends MurmurationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message what is known about the command, and the remedy
     */
    public OutcomeUnknownException(String message) {
        super(message);
    }

    /**
     * The command took effect, but its reply was null, too large, not encodable or no longer retained. Do not retry;
     * read the state for the result.
     */
    public static final class ReplyLost extends OutcomeUnknownException {
        private static final long serialVersionUID = 1L;

        private final long index;

        /**
         * Creates the exception.
         *
         * @param message where the command took effect, and why the reply was lost
         * @param index the log index of the command
         */
        public ReplyLost(String message, long index) {
            super(message);
            this.index = index;
        }

        /**
         * Returns the log index at which the command took effect.
         *
         * @return the index of the entry
         */
        public long index() {
            return index;
        }
    }
}
