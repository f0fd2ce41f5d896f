package io.murmuration.core.apply;

import io.murmuration.core.apply.feed.FeedReader;
import org.jspecify.annotations.Nullable;

/**
 * What a read can see of a replica. It is valid only during that read, and nothing in it may be modified.
 *
 * @param state the application's state
 * @param index the last index that it includes
 * @param replica holds the timers, effects and idempotency keys
 * @param feed null if the machine publishes no events
 * @param queries must be asked before a query's function runs
 */
public record ReadContext(
        Object state,
        long index,
        AppliedState<?> replica,
        @Nullable FeedReader feed,
        QueryMonitor queries) {
    /** A context in which every query may run. */
    public ReadContext(Object state, long index, AppliedState<?> replica, @Nullable FeedReader feed) {
        this(state, index, replica, feed, QueryMonitor.NONE);
    }
}
