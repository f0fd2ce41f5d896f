package io.murmuration.core.apply;

import org.jspecify.annotations.Nullable;

/** A replica's access to the heap that the {@link HeapData} of all groups on its node share. */
public interface HeapQuota {

    HeapQuota UNLIMITED = new HeapQuota() {};

    /** Counts the replica's data at this larger size, or returns a sentence that says why it cannot grow. */
    default @Nullable String growTo(long bytes) {
        return null;
    }

    /**
     * Claims heap for the result of an entry until that is applied, in place of its earlier claim, if there is room.
     */
    default boolean claimResult(long index, long bytes) {
        return true;
    }

    /** Ends any claim of an entry that gets no result. */
    default void releaseResult(long index) {}

    /** Whether the node cannot afford a further copy of all data. */
    default boolean isScarce() {
        return false;
    }

    /** Whether the node will soon refuse data. */
    default boolean isNearlyFull() {
        return free() < 0;
    }

    /** Whether the node is so far beyond its limit that it also refuses sent commands. */
    default boolean isOverfull() {
        return false;
    }

    /** Whether the heap itself has room for so many more bytes. Any thread may call this. */
    default boolean fits(long bytes) {
        return true;
    }

    /** What is left until the node {@linkplain #isNearlyFull is nearly full}. It is negative beyond that. */
    default long free() {
        return Long.MAX_VALUE;
    }

    /** The node's limit, divided equally among its replicas. */
    default long share() {
        return Long.MAX_VALUE;
    }
}
