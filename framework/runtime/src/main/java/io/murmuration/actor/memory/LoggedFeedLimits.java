package io.murmuration.actor.memory;

import java.util.HashMap;
import java.util.Map;

/** The lowest limit that a node has logged for each type of events, so that shards share a warning. Thread-safe. */
public final class LoggedFeedLimits {
    private final Map<Class<?>, Long> limits = new HashMap<>();

    /** Returns whether a limit is so much lower than the last one that it should be logged. */
    public synchronized boolean add(Class<?> events, long bytes) {
        long last = limits.getOrDefault(events, Long.MAX_VALUE);
        boolean muchLower = bytes < last - last / 8;
        if (muchLower) {
            limits.put(events, bytes);
        }
        return muchLower;
    }
}
