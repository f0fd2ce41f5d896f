package io.murmuration.actor.memory;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Divides the memory budget of a node among its uses. Replicated data may take two thirds, and the other uses get fixed
 * parts of what it leaves. So caches shrink as data grows, and no use waits for memory that another holds. Thread-safe.
 */
public final class NodeMemory {

    public static final String KEY = "murmuration.heap-bytes-max";

    /** The sum of all {@link ResultClaims}. */
    final AtomicLong resultBytes = new AtomicLong();

    private final LongSupplier bytesMax;
    private final LongSupplier logBytesMax;
    private final boolean onDisk;
    private final int weights;
    private final Heap heap;
    private final Map<MemoryUse, MemoryPool> pools = new EnumMap<>(MemoryUse.class);

    /**
     * Creates the pools.
     *
     * @param logBytesMax a further limit for logs and watch histories together
     * @param onDisk whether tables are on disk; otherwise their part goes to the other uses
     */
    public NodeMemory(LongSupplier bytesMax, long logBytesMax, boolean onDisk, Heap heap, LongSupplier clock) {
        this(bytesMax, () -> logBytesMax, onDisk, heap, clock);
    }

    public NodeMemory(LongSupplier bytesMax, LongSupplier logBytesMax, boolean onDisk, Heap heap, LongSupplier clock) {
        this.bytesMax = bytesMax;
        this.logBytesMax = logBytesMax;
        this.onDisk = onDisk;
        this.heap = heap;
        this.weights = Stream.of(MemoryUse.values()).mapToInt(this::weight).sum();
        for (MemoryUse use : MemoryUse.values()) {
            pools.put(use, new MemoryPool(use, () -> limit(use), clock));
        }
    }

    /** For groups that share no node. */
    public static NodeMemory unlimited() {
        return new NodeMemory(() -> Long.MAX_VALUE, Long.MAX_VALUE, true, Heap.UNLIMITED, () -> 0);
    }

    public MemoryPool pool(MemoryUse use) {
        return Objects.requireNonNull(pools.get(use));
    }

    public Heap heap() {
        return heap;
    }

    public long bytesMax() {
        return bytesMax.getAsLong();
    }

    private int weight(MemoryUse use) {
        return use == MemoryUse.TABLES && !onDisk ? 0 : use.weight;
    }

    private long limit(MemoryUse use) {
        long total = bytesMax();
        long dataMax = total / 3 * 2;
        if (use == MemoryUse.DATA) {
            return dataMax;
        }
        long unit = (total - Math.min(dataMax, pool(MemoryUse.DATA).held())) / weights;
        if (use == MemoryUse.LOGS || use == MemoryUse.WATCHES) {
            unit = Math.min(unit, logBytesMax.getAsLong() / (MemoryUse.LOGS.weight + MemoryUse.WATCHES.weight));
        }
        return unit * weight(use);
    }

    /** {@code waits} is whether the replica that asks is waiting for memory. */
    public MemoryView view(boolean waits) {
        Map<MemoryUse, Long> held = new EnumMap<>(MemoryUse.class);
        List<String> shortages = new ArrayList<>(0);
        pools.forEach((use, pool) -> {
            held.put(use, pool.held());
            if (pool.hasRefusedRecently() || (use == MemoryUse.DATA && pool.isFull())) {
                shortages.add(pool.cause());
            }
        });
        return new MemoryView(bytesMax(), held, shortages, waits);
    }
}
