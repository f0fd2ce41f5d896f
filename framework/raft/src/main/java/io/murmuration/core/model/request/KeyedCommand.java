package io.murmuration.core.model.request;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command with an idempotency key. It is sent and logged as an {@link Encoded} with a reserved serializer id, which
 * an older leader refuses as an unknown type. The bytes are a version, the command's serializer id, the fingerprint,
 * the key's length, the key in UTF-8, and the command.
 *
 * <p>Version 2 has several spellings of the key, joined by U+FDD0, and needs {@link FeatureLevel#CHECKED_REPLAY}. An
 * older leader refuses it as malformed.
 *
 * @param spellings the command is a retry if any of them is retained
 */
public record KeyedCommand(List<String> spellings, long fingerprint, Encoded command) {
    private static final int SERIALIZER = -0x4B4559;
    private static final byte VERSION = 1;
    private static final byte WITH_SPELLINGS = 2;
    private static final String SEPARATOR = "\uFDD0";
    private static final int HEADER_BYTES = 1 + Integer.BYTES + Long.BYTES + Short.BYTES;

    public KeyedCommand(String key, long fingerprint, Encoded command) {
        this(List.of(key), fingerprint, command);
    }

    /** The caller's own spelling, which is the only one that 0.3.0 looks for. */
    public String key() {
        return spellings.get(0);
    }

    /** The spellings that a first use retains. Every retry looks for the last two, so one of those is enough. */
    public List<String> retained() {
        return spellings.size() == 1 ? spellings : spellings.subList(0, spellings.size() - 1);
    }

    /** {@return the form that is sent and logged} */
    public Encoded wrapped() {
        byte[] text =
                (spellings.size() == 1 ? key() : String.join(SEPARATOR, spellings)).getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + text.length + command.bytes().length)
                .put(spellings.size() == 1 ? VERSION : WITH_SPELLINGS)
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

    public static boolean hasSpellings(Encoded logged) {
        return isKeyed(logged) && logged.bytes().length > 0 && logged.bytes()[0] == WITH_SPELLINGS;
    }

    /** Reverses {@link #wrapped}. Returns null for a command without a key, and for malformed bytes. */
    public static @Nullable KeyedCommand of(Encoded logged) {
        byte[] bytes = logged.bytes();
        if (!isKeyed(logged) || bytes.length < HEADER_BYTES || (bytes[0] != VERSION && bytes[0] != WITH_SPELLINGS)) {
            return null;
        }
        ByteBuffer header = ByteBuffer.wrap(bytes, 1, HEADER_BYTES - 1);
        int serializer = header.getInt();
        long fingerprint = header.getLong();
        int length = header.getShort();
        if (length < 1 || length > bytes.length - HEADER_BYTES) {
            return null;
        }
        String text = new String(bytes, HEADER_BYTES, length, StandardCharsets.UTF_8);
        return new KeyedCommand(
                bytes[0] == VERSION ? List.of(text) : List.of(text.split(SEPARATOR, -1)),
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
