package io.murmuration.core.wait;

import java.util.List;

/** Queries that the Machine evaluates in one state. The Machine's thread reads only their readers. */
public final class Sweep {
    final List<WatchedQuery> queries;

    /** The logical time at which the last linearizable read began whose index the Machine has applied. */
    final long readAt;

    Sweep(List<WatchedQuery> queries, long readAt) {
        this.queries = queries;
        this.readAt = readAt;
    }

    public int size() {
        return queries.size();
    }

    public QueryReader reader(int position) {
        return queries.get(position).reader;
    }
}
