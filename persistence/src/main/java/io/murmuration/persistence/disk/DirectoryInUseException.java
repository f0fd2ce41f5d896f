package io.murmuration.persistence.disk;

import java.io.IOException;

/** Thrown when a lock file is already locked. */
public final class DirectoryInUseException extends IOException {

    private static final long serialVersionUID = 1L;

    public DirectoryInUseException(String message) {
        super(message);
    }
}
