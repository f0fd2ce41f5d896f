package io.murmuration.core.model.request;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Encoded;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A query that a member holds until its answer changes. It travels in a {@link ClientRpc.Query}, as an {@link Encoded}
 * with a reserved serializer id. The bytes are a format version, the query's serializer id, the hold time, the length
 * of {@code known}, its ASCII characters, and the query.
 *
 * @param known the version of the answer that the client has, or empty
 * @param holdMillis how long the member waits for another answer; 0 to reply after one linearizable read
 */
public record WaitQuery(Encoded query, String known, int holdMillis) {
    static final int SERIALIZER = -0x574149;

    private static final byte FORMAT = 1;
    private static final int HEADER_BYTES = 1 + Integer.BYTES + Integer.BYTES + 1;

    /** {@return the form that is sent} */
    public Encoded wrapped() {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + known.length() + query.bytes().length)
                .put(FORMAT)
                .putInt(query.serializer())
                .putInt(holdMillis)
                .put((byte) known.length())
                .put(known.getBytes(StandardCharsets.US_ASCII))
                .put(query.bytes());
        return new Encoded(SERIALIZER, query.manifest(), bytes.array());
    }

    /** Reverses {@link #wrapped}. Returns null for an ordinary query, and for bytes that this build cannot read. */
    public static @Nullable WaitQuery of(Encoded sent) {
        byte[] bytes = sent.bytes();
        if (sent.serializer() != SERIALIZER || bytes.length < HEADER_BYTES || bytes[0] != FORMAT) {
            return null;
        }
        ByteBuffer header = ByteBuffer.wrap(bytes, 1, HEADER_BYTES - 1);
        int serializer = header.getInt();
        int holdMillis = header.getInt();
        int length = header.get();
        if (holdMillis < 0 || length < 0 || length > bytes.length - HEADER_BYTES) {
            return null;
        }
        return new WaitQuery(
                new Encoded(
                        serializer, sent.manifest(), Arrays.copyOfRange(bytes, HEADER_BYTES + length, bytes.length)),
                new String(bytes, HEADER_BYTES, length, StandardCharsets.US_ASCII),
                holdMillis);
    }
}
