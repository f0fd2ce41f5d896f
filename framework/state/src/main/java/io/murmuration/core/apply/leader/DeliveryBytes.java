package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.model.Encoded;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the size of the effects that are being delivered, and of their results until those are applied. An account
 * takes at most half of what the others leave, but always one effect, so one that hangs stops no other. Not
 * thread-safe.
 */
final class DeliveryBytes {
    /** The concurrency alone limits smaller values. */
    private static final int COUNTED_BYTES_MIN = 2 << 10;

    /** The limit is this fraction of the replica's share, because an attempt holds several forms of its effect. */
    private static final int PARTS = 16;

    private final Map<String, Long> byAccount = new HashMap<>();
    private HeapQuota room = HeapQuota.UNLIMITED;
    private long total;

    static int of(Encoded value) {
        return value.size() < COUNTED_BYTES_MIN ? 0 : value.size();
    }

    void limit(HeapQuota quota) {
        room = quota;
    }

    HeapQuota room() {
        return room;
    }

    boolean admits(String account, int bytes) {
        Long own = total == 0 ? null : byAccount.get(account);
        return own == null || own + bytes <= room.share() / PARTS - total;
    }

    /** A negative number releases bytes. */
    void add(String account, long bytes) {
        if (bytes != 0) {
            total += bytes;
            byAccount.merge(account, bytes, (held, added) -> held + added == 0 ? null : held + added);
        }
    }

    void clear() {
        byAccount.clear();
        total = 0;
    }
}
