package io.murmuration.data.archive;

import java.io.IOException;

/** An archive cannot restore the requested time. The message states the cause and the remedy. */
public final class NotRestorable extends IOException {
    private static final long serialVersionUID = 1L;

    NotRestorable(String message) {
        super(message);
    }
}
