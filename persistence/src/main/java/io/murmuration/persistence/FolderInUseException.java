package io.murmuration.persistence;

import java.io.IOException;

/** Thrown when a lock file is already locked. */
final class FolderInUseException extends IOException {

    private static final long serialVersionUID = 1L;

    FolderInUseException(String message) {
        super(message);
    }
}
