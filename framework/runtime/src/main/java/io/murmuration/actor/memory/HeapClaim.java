package io.murmuration.actor.memory;

/**
 * The heap that a download or a load is still going to allocate. One that cannot fit is refused before it starts,
 * because any thread may run out of memory while the heap is nearly full. Not thread-safe.
 */
public final class HeapClaim implements AutoCloseable {
    /** Less is not what fills the heap. */
    private static final long MEASURED_BYTES_MIN = 1 << 20;

    private final Heap heap;
    private long bytes;

    public HeapClaim(Heap heap) {
        this.heap = heap;
    }

    /** Claims bytes in place of the earlier ones, unless they do not fit beside the node's other claims. */
    public boolean take(long wanted, int sparePercent) {
        long added = wanted - bytes;
        long all = heap.claim(added);
        bytes = wanted;
        boolean fits = added < MEASURED_BYTES_MIN || heap.fits(all, sparePercent);
        if (!fits) {
            close();
        }
        return fits;
    }

    /** Measurements of the heap include these bytes from now on. */
    public void allocated(long count) {
        long released = Math.min(bytes, count);
        bytes -= released;
        heap.claim(-released);
    }

    @Override
    public void close() {
        allocated(bytes);
    }
}
