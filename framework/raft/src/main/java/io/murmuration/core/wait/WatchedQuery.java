package io.murmuration.core.wait;

import io.murmuration.core.model.Encoded;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One distinct query, with its waiters and its latest answer. It is dropped with its last waiter. */
final class WatchedQuery {
    final Encoded query;
    final QueryReader reader;

    /** The waiters without a first answer, oldest first. */
    final Set<Waiter> starting = new LinkedHashSet<>();

    /** The waiters that have been offered {@link #latest}. */
    final Set<Waiter> parked = new LinkedHashSet<>();

    @Nullable
    Answer latest;

    long index;

    /** The logical time at which {@link #latest} arrived. */
    long acceptedAt;

    /** The poll in flight for the starting waiters. */
    RemotePolls.@Nullable Poll first;

    /** The poll in flight for the parked waiters. */
    RemotePolls.@Nullable Poll held;

    /** Whether the next poll is an ordinary query, because a member has declined to hold the last one. */
    boolean plain;

    /** The partition that it counts toward, or null if the machine has none. */
    final @Nullable String partition;

    /** Ends its waiters for the sake of a smaller partition. Null without a partition, and once it has run. */
    @Nullable
    Runnable evict;

    /** The copies of the query that are held, by the table and by polls in flight. */
    int copies;

    WatchedQuery(Encoded query, QueryReader reader, @Nullable String partition) {
        this.partition = partition;
        this.query = query;
        this.reader = reader;
    }

    boolean isDropped() {
        return starting.isEmpty() && parked.isEmpty();
    }

    /** Frees its answer, because a sweep or a poll may refer to a dropped query for long. */
    void release() {
        latest = null;
        reader.forget();
    }
}
