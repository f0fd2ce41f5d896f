package io.murmuration.machine.internal;

import org.jspecify.annotations.Nullable;

/**
 * The parts of the key under which an entity's timer is stored. That key must never change.
 *
 * @param kind empty for the first kind
 * @param entity the key of the entity
 * @param name the key that its fold has given
 */
public record TimerKey(String kind, String entity, String name) {
    /** What the stored keys of an entity's timers begin with. */
    public static String prefix(String kind, String entity) {
        String own = entity.replace("%", "%25").replace("/", "%2F") + "/";
        return kind.isEmpty() ? own : "/" + kind + "/" + own;
    }

    /** Splits a stored key. Returns null for a timer of the framework. */
    public static @Nullable TimerKey of(String stored) {
        if (stored.startsWith("//")) {
            return null;
        }
        String[] parts = (stored.startsWith("/") ? stored.substring(1) : "/" + stored).split("/", 3);
        return new TimerKey(parts[0], parts[1].replace("%2F", "/").replace("%25", "%"), parts[2]);
    }
}
