package io.murmuration.http;

import org.jspecify.annotations.Nullable;

/**
 * The part of a feed that one stream sees.
 *
 * @param only the partition that the request names, if any
 */
record FeedFilter(Caller caller, @Nullable String only) {
    boolean seesAll() {
        return only == null && !caller.isScoped();
    }

    boolean sees(@Nullable String partition) {
        return (only == null || only.equals(partition)) && caller.sees(partition);
    }
}
