package io.murmuration.core.model.flow;

import io.murmuration.core.model.time.Deadline;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Bounds the large entries that all groups of a node hold for one purpose. The first in line may have any size. A place
 * expires unless it is renewed, so a group that stops or hangs holds the others up only briefly. Thread-safe.
 */
public final class LargeEntryLine {
    private static final long BYTES_MAX = 8L << 20;

    private record Place(long bytes, long expiresAt) {}

    private final Map<Object, Place> places = new LinkedHashMap<>();

    /** Takes or renews a place, and returns whether the entry fits beside those before it. */
    public synchronized boolean admit(Object owner, long bytes, long expiresAt, long now) {
        places.put(owner, new Place(bytes, expiresAt));
        long ahead = 0;
        for (var each = places.entrySet().iterator(); ahead == 0 || ahead + bytes <= BYTES_MAX; ) {
            Map.Entry<Object, Place> next = each.next();
            if (next.getKey().equals(owner)) {
                return true;
            } else if (Deadline.due(next.getValue().expiresAt(), now)) {
                each.remove();
            } else {
                ahead += next.getValue().bytes();
            }
        }
        return false;
    }

    /** Gives up a place. */
    public synchronized void leave(Object owner) {
        places.remove(owner);
    }
}
