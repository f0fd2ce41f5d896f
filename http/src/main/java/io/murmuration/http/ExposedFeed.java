package io.murmuration.http;

import org.jspecify.annotations.Nullable;

/** A feed that an API serves under a name. */
record ExposedFeed(String name, Class<?> type, boolean withState) implements Failures.Source {
    @Override
    public Operation.@Nullable Output rejection() {
        return null;
    }
}
