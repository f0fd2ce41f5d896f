package io.murmuration.machine;

/**
 * A value that carries a command from one group to another.
 *
 * @param <C> the type of the carried command
 * @deprecated Moved to {@link io.murmuration.machine.spi.Relayed}.
 */
@Deprecated(since = "0.3.0")
public interface Relayed<C> extends io.murmuration.machine.spi.Relayed<C> {
    @Override
    C command();

    @Override
    String receiver();

    /** Fails an attempt for a reason that concerns all effects for its receiver. */
    final class Unavailable extends io.murmuration.machine.spi.Relayed.Unavailable {
        private static final long serialVersionUID = 1L;

        /** Creates the exception, without a stack trace. */
        public Unavailable(String message, boolean planned) {
            super(message, planned);
        }
    }
}
