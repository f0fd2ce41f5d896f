package io.murmuration.core.apply.entities;

import org.jspecify.annotations.Nullable;

/**
 * The key of a value that a reader on any thread has failed to decode. One key may replace another, because any of them
 * starts a scan of all values.
 */
final class UnreadableKey {
    private volatile @Nullable String key;

    void set(String unreadable) {
        key = unreadable;
    }

    @Nullable
    String take() {
        String taken = key;
        if (taken != null) {
            key = null;
        }
        return taken;
    }
}
