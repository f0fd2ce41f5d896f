package io.murmuration.actor.memory;

/** Measures the heap. An estimate may refuse a command, but only a measurement stops a replica. Thread-safe. */
@FunctionalInterface
public interface Heap {

    int SNAPSHOT_SPARE_PERCENT = 10;

    Heap UNLIMITED = (bytes, sparePercent) -> true;

    /** Whether these bytes would leave a part of the heap free. It may run a garbage collection to find out. */
    boolean fits(long bytes, int sparePercent);

    /** Whether there is room to load more of a snapshot, which may take nearly all of the heap. */
    default boolean canLoad(long bytes) {
        return fits(bytes, SNAPSHOT_SPARE_PERCENT);
    }

    /** Whether there is room for a snapshot or a result. That is routine, so it measures only in a shortage. */
    default boolean canEncode(long bytes) {
        return fits(bytes, SNAPSHOT_SPARE_PERCENT);
    }

    /** Adds to the bytes that {@link HeapClaim}s are about to allocate, and returns their sum. */
    default long claim(long bytes) {
        return bytes;
    }
}
