package io.murmuration.core.apply;

import io.murmuration.core.apply.tables.IdempotencyKeys;
import java.util.List;
import java.util.Locale;

/** Ends the dry run of a command whose idempotency key would make the group drop another early. */
public final class KeysFull extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private KeysFull(String why) {
        super(why, null, false, false);
    }

    static void requireRoom(IdempotencyKeys keys, List<String> added, long bytesMax) {
        long bytes = added.stream().mapToLong(IdempotencyKeys::sizeOf).sum();
        if (!keys.hasRoom(bytes, bytesMax) && !keys.hasRoom(bytes - keys.expiredBytes(), bytesMax)) {
            throw new KeysFull(String.format(
                    Locale.ROOT,
                    "The command was not applied, because the group retains %,d idempotency keys and has no room for"
                            + " another. Retry when older keys have expired, or change retainingKeys.",
                    keys.count()));
        }
    }
}
