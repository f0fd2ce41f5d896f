package io.murmuration.core.model.table;

import org.jspecify.annotations.Nullable;

/** Reads rows in the order of their keys, as they were when it was created. One thread at a time may use it. */
public interface RowCursor extends AutoCloseable {
    /** A cursor without rows. */
    RowCursor EMPTY = () -> null;

    /** Returns the next row, or null after the last. It may block, and throw {@link TableFailed}. */
    @Nullable
    Row next();

    @Override
    default void close() {}
}
