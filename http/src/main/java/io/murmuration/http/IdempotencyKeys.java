package io.murmuration.http;

import io.murmuration.machine.Keys;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * Derives a group's idempotency key from a caller's. The result is stored, and all nodes must derive the same, so the
 * formula never changes. 0.3.0 hashes the header as it was sent, so each spelling has its own hash.
 */
final class IdempotencyKeys {
    static final String HEADER = "Idempotency-Key";

    /**
     * No header can hold this control character, so not even a route that passes its callers' keys to the group
     * unchanged can produce a key of this API.
     */
    private static final String PREFIX = "\u001fhttp:";

    private static final int HASH_BYTES = 24;

    private IdempotencyKeys() {}

    /** Throws a {@link Refusal} if the key is invalid. */
    static String scoped(String caller, String header) {
        List<String> spellings = Keys.spellings(header);
        if (spellings.isEmpty() || !isPrintableAscii(header)) {
            throw new Refusal(
                    Problem.Code.INVALID,
                    "The " + HEADER + " must have 1 to " + Keys.LENGTH_MAX + " printable ASCII characters. Choose a new"
                            + " key, such as a UUID, for each request, and keep it for retries.");
        }
        return Keys.anyOf(spellings.stream().map(key -> hashed(caller, key)).toList());
    }

    private static String hashed(String caller, String key) {
        // The key has no line feed, so two different pairs never give the same text.
        byte[] hash = sha256(key + "\n" + caller);
        return PREFIX + Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hash, HASH_BYTES));
    }

    private static boolean isPrintableAscii(String key) {
        for (int at = 0; at < key.length(); at++) {
            if (key.charAt(at) < ' ' || key.charAt(at) > '~') {
                return false;
            }
        }
        return true;
    }

    static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("This JDK lacks SHA-256, which every JDK must provide.", impossible);
        }
    }
}
