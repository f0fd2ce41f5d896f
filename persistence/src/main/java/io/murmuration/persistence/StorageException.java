package io.murmuration.persistence;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the embedded journal or snapshot store cannot perform an operation. The message gives the reason and the
 * remedy.
 */
public class StorageException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the problem and its remedy
     */
    public StorageException(String message) {
        super(message);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param message the problem and its remedy
     * @param cause the underlying I/O or serialization failure, or null
     */
    public StorageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
