package io.murmuration.core.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A command with an idempotency key. It is sent and logged as an {@link Encoded} with a reserved serializer id, which
 * an older leader refuses as an unknown type. The bytes are a version, the command's serializer id, the fingerprint,
 * the key's length, the key in UTF-8, and the command.
 */
public record KeyedCommand(String key, long fingerprint, Encoded command) {
    private static final int SERIALIZER = -0x4B4559;
    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 1 + Integer.BYTES + Long.BYTES + Short.BYTES;

    /** {@return the form that is sent and logged} */
    public Encoded wrapped() {
        byte[] text = key.getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + text.length + command.bytes().length)
                .put(VERSION)
                .putInt(command.serializer())
                .putLong(fingerprint)
                .putShort((short) text.length)
                .put(text)
                .put(command.bytes());
        return new Encoded(SERIALIZER, command.manifest(), bytes.array());
    }

    public static boolean isKeyed(Encoded logged) {
        return logged.serializer() == SERIALIZER;
    }

    /** Reverses {@link #wrapped}. Returns null for a command without a key, and for malformed bytes. */
    public static @Nullable KeyedCommand of(Encoded logged) {
        byte[] bytes = logged.bytes();
        if (!isKeyed(logged) || bytes.length < HEADER_BYTES || bytes[0] != VERSION) {
            return null;
        }
        ByteBuffer header = ByteBuffer.wrap(bytes, 1, HEADER_BYTES - 1);
        int serializer = header.getInt();
        long fingerprint = header.getLong();
        int length = header.getShort();
        if (length < 1 || length > bytes.length - HEADER_BYTES) {
            return null;
        }
        return new KeyedCommand(
                new String(bytes, HEADER_BYTES, length, StandardCharsets.UTF_8),
                fingerprint,
                new Encoded(
                        serializer, logged.manifest(), Arrays.copyOfRange(bytes, HEADER_BYTES + length, bytes.length)));
    }

    /** Returns the command without its key. Malformed bytes are returned unchanged, and no codec can decode them. */
    public static Encoded commandOf(Encoded logged) {
        KeyedCommand keyed = of(logged);
        return keyed == null ? logged : keyed.command();
    }
}
