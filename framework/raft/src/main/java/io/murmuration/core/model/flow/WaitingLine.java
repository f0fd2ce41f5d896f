package io.murmuration.core.model.flow;

import io.murmuration.core.model.time.Deadline;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lets the groups of a node take turns with a number of bytes. A place expires unless it is renewed, so a group that
 * stops or hangs holds the others up only briefly. Thread-safe.
 */
public final class WaitingLine {
    private record Place(long bytes, long expiresAt) {}

    private final Map<Object, Place> places = new LinkedHashMap<>();

    /** Takes or renews a place, and returns whether at most {@code aheadMax} bytes are before it. */
    public synchronized boolean join(Object owner, long bytes, long aheadMax, long expiresAt, long now) {
        places.put(owner, new Place(bytes, expiresAt));
        return isWithin(owner, aheadMax, now);
    }

    /** Whether the owner has a place with at most {@code aheadMax} bytes before it. */
    synchronized boolean isWithin(Object owner, long aheadMax, long now) {
        long ahead = 0;
        for (var each = places.entrySet().iterator(); each.hasNext() && ahead <= aheadMax; ) {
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

    synchronized int size() {
        return places.size();
    }

    /** Gives up a place. */
    public synchronized void leave(Object owner) {
        places.remove(owner);
    }
}
