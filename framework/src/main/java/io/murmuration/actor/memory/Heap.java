package io.murmuration.actor.memory;

import io.murmuration.core.model.table.TableFailed;

/** Measures the heap. An estimate may refuse a command, but only a measurement stops a replica. Thread-safe. */
@FunctionalInterface
public interface Heap {

    int SNAPSHOT_SPARE_PERCENT = 10;

    Heap UNLIMITED = (bytes, sparePercent) -> true;

    /** Whether these bytes would leave a part of the heap free. It may run a garbage collection to find out. */
    boolean fits(long bytes, int sparePercent);

    /** Stops the replica unless there is room to load more of a snapshot, which may take nearly all of the heap. */
    default void requireRoomToLoad(long bytes) {
        if (!fits(bytes, SNAPSHOT_SPARE_PERCENT)) {
            throw TableFailed.heapFull();
        }
    }
}
