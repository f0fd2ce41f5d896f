package io.murmuration.machine.spi;

/**
 * A value that carries a command from one group to another: an effect of the sender, and a command of the receiver.
 * Implement it with a record that has one type parameter, and declare it with {@link MachineSpi.Builder#relaying}. It
 * may carry any other command of the machine that is not bound to a Pekko serializer.
 *
 * <ul>
 *   <li>A caller's command is rejected if it would emit one that exceeds {@code murmuration.command-bytes-max}.
 *   <li>Each receiver has a delivery concurrency of its own, and is only probed while it is {@link Unavailable}.
 *   <li>Its fold may fill the receiver's backlog to twice the limits, and further if its {@link #senderFill} is at
 *       least as high, so that full groups never wait for each other in a cycle.
 * </ul>
 *
 * @param <C> the type of the carried command
 */
public interface Relayed<C> {
    /** {@return the carried command} */
    C command();

    /** {@return a name that is equal for all values with the same receiver} */
    String receiver();

    /**
     * {@return how full the sender's backlog was at this attempt, in thousandths of its limits; 0 if it has not said}
     */
    default long senderFill() {
        return 0;
    }

    /**
     * {@return a copy for one attempt of a sender whose backlog is above its limits}
     *
     * @param fill the copy's {@link #senderFill}
     */
    default Relayed<C> withSenderFill(long fill) {
        return this;
    }

    /**
     * Fails an attempt for a reason that concerns all effects for its receiver. They then wait while one at a time is
     * tried, at least once a second, and continue as soon as one gets through. An attempt's timeout counts the same.
     */
    class Unavailable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final boolean planned;

        /**
         * Creates the exception, without a stack trace.
         *
         * @param message why the receiver is unavailable
         * @param planned true if that is part of normal operation, and so neither logged nor counted as a failure
         */
        public Unavailable(String message, boolean planned) {
            super(message, null, false, false);
            this.planned = planned;
        }

        /** {@return whether this is part of normal operation} */
        public boolean isPlanned() {
            return planned;
        }
    }
}
