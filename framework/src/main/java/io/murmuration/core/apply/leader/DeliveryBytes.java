package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.model.Encoded;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the size of the effects that are being delivered, and of their results until those are applied. A destination
 * takes at most half of what the others leave, but always one effect, so one that hangs stops no other. Not
 * thread-safe.
 */
final class DeliveryBytes {
    /** The concurrency alone limits smaller values. */
    private static final int COUNTED_BYTES_MIN = 2 << 10;

    /** The limit is this fraction of the replica's share, because an attempt holds several forms of its effect. */
    private static final int PARTS = 16;

    private final Map<String, Long> byDestination = new HashMap<>();
    private HeapQuota room = HeapQuota.UNLIMITED;
    private long total;

    static int of(Encoded value) {
        return value.size() < COUNTED_BYTES_MIN ? 0 : value.size();
    }

    void limit(HeapQuota quota) {
        room = quota;
    }

    boolean admits(String destination, int bytes) {
        Long own = total == 0 ? null : byDestination.get(destination);
        return own == null || own + bytes <= room.share() / PARTS - total;
    }

    /** A negative number releases bytes. */
    void add(String destination, long bytes) {
        if (bytes != 0) {
            total += bytes;
            byDestination.merge(destination, bytes, (held, added) -> held + added == 0 ? null : held + added);
        }
    }

    void clear() {
        byDestination.clear();
        total = 0;
    }
}
