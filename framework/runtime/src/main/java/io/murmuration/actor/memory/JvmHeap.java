package io.murmuration.actor.memory;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** The heap of this process. It runs a garbage collection only if the answer would otherwise be no. */
final class JvmHeap implements Heap {
    private static final long LOAD_SPARE_BYTES =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 25);
    private static final int PROBE_BLOCK_BYTES = 64 << 10;

    private final BooleanSupplier dataIsFull;
    private final LongSupplier used;
    private final LongSupplier survived;
    private final AtomicLong claimed = new AtomicLong();

    JvmHeap(BooleanSupplier dataIsFull) {
        this(dataIsFull, JvmHeap::usedNow, JvmHeap::usedAfterLastCollection);
    }

    JvmHeap(BooleanSupplier dataIsFull, LongSupplier used, LongSupplier survived) {
        this.dataIsFull = dataIsFull;
        this.used = used;
        this.survived = survived;
    }

    @Override
    public long claim(long bytes) {
        return claimed.addAndGet(bytes);
    }

    @Override
    public boolean canEncode(long bytes) {
        boolean relaxed = !dataIsFull.getAsBoolean()
                && survived.getAsLong() + bytes <= Runtime.getRuntime().maxMemory() / 3 * 2;
        return relaxed || fits(bytes, SNAPSHOT_SPARE_PERCENT);
    }

    /** Stored data must open if it can, and only an attempt shows how much of the heap's last part is usable. */
    @Override
    public boolean canLoad(long bytes) {
        return used.getAsLong() + bytes <= Runtime.getRuntime().maxMemory() / 100 * (100 - SNAPSHOT_SPARE_PERCENT)
                || canAllocate(bytes + LOAD_SPARE_BYTES);
    }

    /** The JVM clears soft references before it runs out of memory. */
    private static synchronized boolean canAllocate(long bytes) {
        List<SoftReference<byte[]>> blocks = new ArrayList<>();
        for (long left = bytes; left > 0; left -= PROBE_BLOCK_BYTES) {
            blocks.add(new SoftReference<>(new byte[PROBE_BLOCK_BYTES]));
            if (blocks.get(0).get() == null) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean fits(long bytes, int sparePercent) {
        long usedMax = Runtime.getRuntime().maxMemory() / 100 * (100 - sparePercent) - bytes;
        return used.getAsLong() <= usedMax || (usedMax > 0 && fitsWithoutGarbage(usedMax));
    }

    private synchronized boolean fitsWithoutGarbage(long usedMax) {
        if (used.getAsLong() <= usedMax) {
            return true;
        }
        WeakReference<Object> garbage = new WeakReference<>(new Object());
        System.gc();
        // With -XX:+DisableExplicitGC, the use says nothing.
        return used.getAsLong() <= usedMax || !garbage.refersTo(null);
    }

    private static long usedNow() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private static long usedAfterLastCollection() {
        try {
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                    // Only an old generation has thresholds. It grows without being collected.
                    .map(pool -> pool.isUsageThresholdSupported() ? pool.getUsage() : pool.getCollectionUsage())
                    .mapToLong(usage -> usage == null ? 0 : usage.getUsed())
                    .sum();
        } catch (LinkageError withoutManagementModule) {
            return usedNow();
        }
    }
}
