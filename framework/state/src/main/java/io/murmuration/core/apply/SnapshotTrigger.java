package io.murmuration.core.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/**
 * Decides when to take a snapshot: after enough bytes of log since the last one, or on request. At most one snapshot is
 * in progress at a time. Not thread-safe.
 */
final class SnapshotTrigger {
    private static final long NONE = 0;

    private final long bytesMax;

    /** Between a half and one. */
    private final double stagger;

    private long bytes;
    private long running = NONE;
    private long held;
    private boolean wanted;

    SnapshotTrigger(long bytesMax, String group, String node) {
        this.bytesMax = bytesMax;
        long hash = UUID.nameUUIDFromBytes((group + "/" + node).getBytes(UTF_8)).getLeastSignificantBits();
        this.stagger = 1 - (hash & 1023) / 2048.0;
    }

    /**
     * Lowers a limit by up to half, differently for each replica. The members of a group, and evenly loaded shards,
     * would otherwise flush together. An offset would not do, because they would still compact in the same round.
     */
    long staggered(long limit) {
        return (long) (stagger * limit);
    }

    void folded(int size) {
        bytes += size;
    }

    boolean isRunning() {
        return running != NONE;
    }

    /** Requests a snapshot at the last applied index. */
    void want() {
        wanted = true;
    }

    /** Whether a snapshot is due at this index. If so, marks it as in progress. */
    boolean begins(long applied, boolean staggers) {
        if (running != NONE) {
            return false;
        }
        long limit = staggers ? bytesMax / 2 + staggered(bytesMax / 2) : bytesMax;
        boolean due = applied > held && (wanted || bytes >= limit);
        wanted = false;
        if (due) {
            running = applied;
            bytes = 0;
        }
        return due;
    }

    /** Whether the running snapshot has this index; if so, it is replaced by one at the applied index. */
    boolean restarts(long index, long applied) {
        if (index != running) {
            return false;
        }
        running = applied;
        bytes = 0;
        return true;
    }

    /** The snapshot is stored or has failed. A failure resets the byte count, so that the retry is not immediate. */
    void ended(long index, boolean stored) {
        if (index != running) {
            return;
        }
        running = NONE;
        if (stored) {
            held = index;
        } else {
            bytes = 0;
        }
    }

    /** The stored snapshot is unreadable, so another may be taken at the same index. */
    void lost() {
        held = NONE;
    }

    /** The state has been replaced by a snapshot, which this node holds. */
    void restored(long index) {
        held = Math.max(held, index);
        bytes = 0;
    }
}
