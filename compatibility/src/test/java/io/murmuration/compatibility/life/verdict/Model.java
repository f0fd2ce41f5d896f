package io.murmuration.compatibility.life.verdict;

import java.util.LinkedHashMap;
import java.util.Map;

/** What one application has acknowledged. It knows nothing of types, releases or the framework. */
final class Model {
    /** A command with an idempotency key, and its first reply. */
    record Receipt(long asked, long reply) {}

    /** The service has answered, but not as the model does. A later answer cannot make up for that. */
    static final class Mismatch extends RuntimeException {
        private static final long serialVersionUID = 1;

        Mismatch(String request, Object answer, Object expected) {
            super(request + " gives " + answer + ", but the model has " + expected);
        }
    }

    final Map<String, Long> amounts = new LinkedHashMap<>();
    final Map<String, Receipt> receipts = new LinkedHashMap<>();
    final Map<String, Long> counts = new LinkedHashMap<>();

    void put(String key, long asked, long reply) {
        amounts.put(key, reply);
        receipts.put(key, new Receipt(asked, reply));
    }

    /** @param mayLackExtra whether the release that has answered is meant to leave out {@link Probe#EXTRA} */
    static void compare(String request, long answer, long expected, boolean mayLackExtra) {
        if (answer != expected && !(mayLackExtra && answer == expected % Probe.EXTRA)) {
            throw new Mismatch(request, answer, expected);
        }
    }
}
