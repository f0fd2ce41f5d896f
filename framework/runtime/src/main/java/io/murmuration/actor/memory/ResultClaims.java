package io.murmuration.actor.memory;

import java.util.TreeMap;

/** The heap that one leader's large results need between their dry runs and their application. Not thread-safe. */
public final class ResultClaims {
    /** Claims within this fraction of the budget need no measurement, which may cost a garbage collection. */
    private static final int ALLOWED_PARTS = 3;

    /** Beyond that, a result is refused if the others have claimed this fraction. */
    private static final int CROWDED_PARTS = 8;

    /** That spares a group within this fraction of its share, so that one that hangs does not block it. */
    private static final int RESERVED_PARTS = 4;

    private final NodeMemory node;
    private final TreeMap<Long, Long> byIndex = new TreeMap<>();
    private long own;

    public ResultClaims(NodeMemory node) {
        this.node = node;
    }

    /** Replaces the claim of an entry, or releases it and returns false. A lone result may use all free heap. */
    public boolean claim(long index, long bytes) {
        Long earlier = byIndex.put(index, bytes);
        long all = add(bytes - (earlier == null ? 0 : earlier));
        boolean crowded = all - bytes > node.bytesMax() / CROWDED_PARTS
                && own > node.pool(MemoryUse.DATA).share() / RESERVED_PARTS;
        if (all > node.bytesMax() / ALLOWED_PARTS && (crowded || !node.heap().canEncode(all))) {
            release(index);
            return false;
        }
        return true;
    }

    public void release(long index) {
        Long bytes = byIndex.remove(index);
        if (bytes != null) {
            add(-bytes);
        }
    }

    /** Releases the entries that are applied, and those whose dry runs were dropped. */
    public void retain(long appliedIndex, long evaluatedIndex) {
        while (!byIndex.isEmpty() && byIndex.firstKey() <= appliedIndex) {
            release(byIndex.firstKey());
        }
        while (!byIndex.isEmpty() && byIndex.lastKey() > evaluatedIndex) {
            release(byIndex.lastKey());
        }
    }

    public void clear() {
        byIndex.clear();
        add(-own);
    }

    private long add(long bytes) {
        own += bytes;
        return node.resultBytes.addAndGet(bytes);
    }
}
