package io.murmuration.persistence.disk;

import java.io.IOException;

/** Thrown when a lock file is already locked. */
public final class FolderInUseException extends IOException {

    private static final long serialVersionUID = 1L;

    public FolderInUseException(String message) {
        super(message);
    }
}
