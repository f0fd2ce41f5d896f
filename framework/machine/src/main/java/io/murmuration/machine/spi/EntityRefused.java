package io.murmuration.machine.spi;

import org.jspecify.annotations.Nullable;

/**
 * A command's entity cannot be read or stored on this replica. The leader's dry run finds that out, so a caller's
 * command is rejected, a timer is set aside, and an effect whose result it is stays pending.
 *
 * <p>Internal: a fold rejects a command with {@code Applied.rejected}. The class is in this package because logged
 * refusals contain its full name.
 */
public final class EntityRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean elsewhere;

    private EntityRefused(String message, @Nullable Throwable cause, boolean elsewhere) {
        super(message, cause);
        this.elsewhere = elsewhere;
    }

    /**
     * Creates the exception for an entity that cannot be decoded, or encoded unchanged.
     *
     * @param message the problem and its remedy
     * @param cause the codec's exception
     */
    public EntityRefused(String message, Throwable cause) {
        this(message, cause, false);
    }

    /**
     * {@return the exception for an entity that another group holds; this group skips a migration for it}
     *
     * @param message the problem and its remedy
     */
    public static EntityRefused elsewhere(String message) {
        return new EntityRefused(message, null, true);
    }

    /** {@return whether another group holds the entity} */
    public boolean isElsewhere() {
        return elsewhere;
    }
}
