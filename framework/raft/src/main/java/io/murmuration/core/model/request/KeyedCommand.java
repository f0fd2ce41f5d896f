package io.murmuration.core.model.request;

import io.murmuration.core.model.Encoded;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command with an idempotency key. It is sent and logged as an {@link Encoded} with a reserved serializer id. The
 * bytes are a version, the command's serializer id, the fingerprint, the key's length, the key in UTF-8, and the
 * command.
 *
 * <p>Version 2 has several spellings of the key, joined by U+FDD0.
 *
 * <p>Versions 3 and 4 are 1 and 2 with an {@link Account} after the key. Only a leader writes them.
 *
 * @param spellings the command is a retry if any of them is retained
 * @param account null until the leader of a partitioned machine has evaluated or refused the command
 */
public record KeyedCommand(
        List<String> spellings,
        long fingerprint,
        Encoded command,
        @Nullable Account account) {
    private static final int SERIALIZER = -0x4B4559;
    private static final byte VERSION = 1;
    private static final byte WITH_SPELLINGS = 2;
    /** It is added to either version. */
    private static final byte WITH_ACCOUNT = 2;

    private static final int ACCOUNT_HEADER_BYTES = 2 + Short.BYTES;
    private static final String SEPARATOR = "\uFDD0";
    private static final int HEADER_BYTES = 1 + Integer.BYTES + Long.BYTES + Short.BYTES;

    /**
     * The partition that the key counts against, and the leader's rule.
     *
     * @param separator ends the partition in an entity's key
     * @param refuses whether the leader refuses keys instead of dropping them early
     * @param entity a valid key in the command's partition; empty if it has none
     */
    public record Account(char separator, boolean refuses, String entity) {}

    public KeyedCommand(List<String> spellings, long fingerprint, Encoded command) {
        this(spellings, fingerprint, command, null);
    }

    public KeyedCommand(String key, long fingerprint, Encoded command) {
        this(List.of(key), fingerprint, command);
    }

    /** The caller's own spelling. */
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
        byte[] charged = account == null ? new byte[0] : bytesOf(account);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + text.length + charged.length + command.bytes().length)
                .put((byte) ((spellings.size() == 1 ? VERSION : WITH_SPELLINGS) + (account == null ? 0 : WITH_ACCOUNT)))
                .putInt(command.serializer())
                .putLong(fingerprint)
                .putShort((short) text.length)
                .put(text)
                .put(charged)
                .put(command.bytes());
        return new Encoded(SERIALIZER, command.manifest(), bytes.array());
    }

    private static byte[] bytesOf(Account account) {
        byte[] entity = account.entity().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(ACCOUNT_HEADER_BYTES + entity.length)
                .put((byte) account.separator())
                .put((byte) (account.refuses() ? 1 : 0))
                .putShort((short) entity.length)
                .put(entity)
                .array();
    }

    public static boolean hasAccount(Encoded logged) {
        return isKeyed(logged) && logged.bytes().length > 0 && logged.bytes()[0] > WITH_SPELLINGS;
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
        if (!isKeyed(logged)
                || bytes.length < HEADER_BYTES
                || bytes[0] < VERSION
                || bytes[0] > WITH_SPELLINGS + WITH_ACCOUNT) {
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
        int start = HEADER_BYTES + length;
        Account account = null;
        if (hasAccount(logged)) {
            int room = bytes.length - start - ACCOUNT_HEADER_BYTES;
            int size = room < 0 ? -1 : ByteBuffer.wrap(bytes).getShort(start + 2);
            if (size < 0 || size > room) {
                return null;
            }
            String entity = new String(bytes, start + ACCOUNT_HEADER_BYTES, size, StandardCharsets.UTF_8);
            account = new Account((char) bytes[start], bytes[start + 1] != 0, entity);
            start += ACCOUNT_HEADER_BYTES + size;
        }
        return new KeyedCommand(
                bytes[0] == VERSION || bytes[0] == VERSION + WITH_ACCOUNT
                        ? List.of(text)
                        : List.of(text.split(SEPARATOR, -1)),
                fingerprint,
                new Encoded(serializer, logged.manifest(), Arrays.copyOfRange(bytes, start, bytes.length)),
                account);
    }

    /** Returns the command without its key. Malformed bytes are returned unchanged, and no codec can decode them. */
    public static Encoded commandOf(Encoded logged) {
        KeyedCommand keyed = of(logged);
        return keyed == null ? logged : keyed.command();
    }
}
