package io.murmuration.data.archive;

/** The directory or the groups do not suit an archive, and waiting would not help. The message has the remedy. */
public final class ArchiveRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ArchiveRefused(String message) {
        super(message);
    }
}
