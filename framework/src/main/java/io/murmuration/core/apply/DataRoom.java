package io.murmuration.core.apply;

import org.jspecify.annotations.Nullable;

/** A replica's access to the heap that the {@link HeapData} of all groups on its node share. */
public interface DataRoom {

    DataRoom UNLIMITED = new DataRoom() {};

    /** Counts the replica's data at this larger size, or returns a sentence that says why it cannot grow. */
    default @Nullable String growTo(long bytes) {
        return null;
    }

    /** Whether the node cannot afford a further copy of all data. */
    default boolean isScarce() {
        return false;
    }
}
