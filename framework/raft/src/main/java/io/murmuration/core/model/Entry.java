package io.murmuration.core.model;

import java.util.List;
import java.util.Objects;

/**
 * One entry of the log (§5.3).
 *
 * @param id its index and term
 * @param timeMillis the leader's wall clock when it created the entry, in milliseconds since 1970; may jump between
 *     leaders, so the Machine makes it monotonic
 * @param payload its contents
 */
public record Entry(EntryId id, long timeMillis, Payload payload) {
    /** From this size on, the log and the history for watchers share the array of a command instead of copying it. */
    public static final int SHARED_BYTES_MIN = 32 << 10;

    /** Rejects null components. */
    public Entry {
        Objects.requireNonNull(id);
        Objects.requireNonNull(payload);
    }

    /**
     * The entry's index.
     *
     * @return its position in the log
     */
    public long index() {
        return id.index();
    }

    /**
     * The entry's term.
     *
     * @return the term of the leader that created it
     */
    public long term() {
        return id.term();
    }

    /**
     * The approximate size, as counted against memory and message limits.
     *
     * @return the size in bytes
     */
    public int size() {
        return 32 + payload.size();
    }

    /**
     * The size of several entries.
     *
     * @param entries some entries
     * @return the size in bytes
     */
    public static long size(List<Entry> entries) {
        long size = 0;
        for (Entry entry : entries) {
            size += entry.size();
        }
        return size;
    }

    /** {@return a copy of as many of the first entries as fit into the size, but at least one if there is any} */
    public static List<Entry> prefix(List<Entry> entries, long bytesMax) {
        int count = 0;
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.size();
            if (count > 0 && bytes > bytesMax) {
                break;
            }
            count++;
        }
        return List.copyOf(entries.subList(0, count));
    }

    /** {@return this entry without any result that the leader has logged with it} */
    public Entry unevaluated() {
        return new Entry(id, timeMillis, payload.unevaluated());
    }
}
