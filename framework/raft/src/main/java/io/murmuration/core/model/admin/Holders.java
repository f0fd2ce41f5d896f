package io.murmuration.core.model.admin;

import java.util.function.LongBinaryOperator;

/**
 * Counts what can still quote deleted data after a purge. An age is that of the oldest item, in log time.
 *
 * @param replies those that sessions cache
 * @param plugins whether another journal or snapshot plugin has the files
 */
public record Holders(
        long events,
        long eventAgeMillis,
        long keys,
        long keyAgeMillis,
        long replies,
        long timers,
        long effects,
        boolean plugins) {
    public static final Holders NONE = new Holders(0, 0, 0, 0, 0, 0, 0, false);
    public static final Holders PLUGINS = new Holders(0, 0, 0, 0, 0, 0, 0, true);

    /** Combines the counts of two replicas with {@code Math::max}, or of two shards with {@code Long::sum}. */
    public Holders with(Holders other, LongBinaryOperator counts) {
        return new Holders(
                counts.applyAsLong(events, other.events),
                Math.max(eventAgeMillis, other.eventAgeMillis),
                counts.applyAsLong(keys, other.keys),
                Math.max(keyAgeMillis, other.keyAgeMillis),
                counts.applyAsLong(replies, other.replies),
                counts.applyAsLong(timers, other.timers),
                counts.applyAsLong(effects, other.effects),
                plugins || other.plugins);
    }
}
