package io.murmuration.machine.internal;

import static io.murmuration.machine.internal.KeyPrefixes.CELL;
import static io.murmuration.machine.internal.KeyPrefixes.NO_ENTITY;
import static io.murmuration.machine.internal.KeyPrefixes.OTHER_KIND;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The keys of {@link Cells}. They are stored, so they must never change. An entity of the first kind has its key in
 * UTF-8. Those of other kinds have 0xFE, the kind's name and a slash before it. All other keys are 0xFF, 0, the code of
 * a {@link Space}, and parts. Each part ends with 0, and has its bytes 0 and 1 escaped as 1 1 and 1 2, which keeps the
 * order.
 */
public final class CellKeys {
    private static final int SPACE_BYTES = 3;

    /** The value of a cell whose key says everything. */
    static final String PRESENT = "+";

    /** What a cell is for. Only rows hold the application's values; the others hold text. */
    enum Space {
        ROW(KeyPrefixes.ROW),
        CATALOG(KeyPrefixes.CATALOG),
        GENERATION(KeyPrefixes.GENERATION),
        GARBAGE(KeyPrefixes.GARBAGE),
        SHARED_INDEX(KeyPrefixes.SHARED_INDEX),
        OWN_INDEX(KeyPrefixes.OWN_INDEX),
        PENDING(KeyPrefixes.PENDING),
        SCHEMA(KeyPrefixes.SCHEMA),
        PROBLEM(KeyPrefixes.PROBLEM),
        STALE(KeyPrefixes.STALE);

        private final byte code;

        Space(byte code) {
            this.code = code;
        }

        byte[] key(String... parts) {
            byte[][] all = new byte[parts.length + 1][];
            all[0] = new byte[] {NO_ENTITY, CELL, code};
            for (int at = 0; at < parts.length; at++) {
                all[at + 1] = part(parts[at]);
            }
            return join(all);
        }

        boolean includes(byte[] key) {
            return isBelowEntity(key) && key[2] == code;
        }
    }

    private CellKeys() {}

    /** The key of an entity. The first kind has an empty name. */
    public static byte[] entity(String kind, String key) {
        return kind.isEmpty() ? key.getBytes(UTF_8) : join(new byte[] {OTHER_KIND}, (kind + "/" + key).getBytes(UTF_8));
    }

    /** The first key after the entities of a kind. */
    public static byte[] endOfKind(String kind) {
        return kind.isEmpty() ? new byte[] {OTHER_KIND} : endOf(entity(kind, ""));
    }

    /** The first key after all cells. Timers, effects and idempotency keys follow. */
    public static byte[] end() {
        return new byte[] {NO_ENTITY, CELL + 1};
    }

    /** Whether this is the key of an entity of any kind. */
    public static boolean isEntity(byte[] key) {
        return key.length == 0 || key[0] != NO_ENTITY;
    }

    /** Whether this is the key of an entity of the first kind, which are the only cells below feature level 6. */
    public static boolean isOfFirstKind(byte[] key) {
        return key.length == 0 || (key[0] != NO_ENTITY && key[0] != OTHER_KIND);
    }

    /** The key after all entities of the first kind. */
    public static byte[] endOfFirstKind() {
        return new byte[] {OTHER_KIND};
    }

    /** Whether this is the key of a cell that is no entity. */
    public static boolean isBelowEntity(byte[] key) {
        return key.length >= SPACE_BYTES && key[0] == NO_ENTITY && key[1] == CELL;
    }

    /** Whether this is the key of an entity or a row. They precede all other cells. */
    public static boolean holdsValue(byte[] key) {
        return isEntity(key) || Space.ROW.includes(key);
    }

    /** Whether this cell describes other cells. A replica has more of those than the same folds have elsewhere. */
    public static boolean isMetadata(byte[] key) {
        return Space.CATALOG.includes(key)
                || Space.SCHEMA.includes(key)
                || Space.PROBLEM.includes(key)
                || Space.STALE.includes(key);
    }

    /** The key of the digest by which replicas recognize that their cells have equal lengths. */
    public static byte[] lengthDigest() {
        return Space.SCHEMA.key("lengths");
    }

    /** Names an entity or a row for people. */
    public static String describe(byte[] key) {
        if (isEntity(key)) {
            int start = isOfFirstKind(key) ? 0 : 1;
            return new String(key, start, key.length - start, UTF_8);
        }
        List<String> parts = parts(key);
        return parts.get(1) + " (row " + parts.get(3) + " of " + parts.get(0) + ")";
    }

    /** The kind, entity, table and row key of a value. A row has an empty kind, and an entity no table or row key. */
    public static List<String> namesOf(byte[] key) {
        if (isEntity(key)) {
            String name = describe(key);
            return List.of(isOfFirstKind(key) ? "" : name.substring(0, name.indexOf('/')), entityIn(key), "", "");
        }
        List<String> parts = parts(key);
        return List.of("", parts.get(1), parts.get(0), parts.get(3));
    }

    /** The key before all cells that name the rows of deleted entities. */
    public static byte[] firstGarbage() {
        return Space.GARBAGE.key();
    }

    /** The first key after those cells. */
    public static byte[] endOfGarbage() {
        return endOf(firstGarbage());
    }

    /** Negative if a cell names deleted rows before this one, 0 if they include it, and otherwise positive. */
    public static int compareGarbage(byte[] cell, byte[] row) {
        return Space.GARBAGE.includes(cell) && Space.ROW.includes(row)
                ? Arrays.compareUnsigned(
                        cell, SPACE_BYTES, cell.length, row, SPACE_BYTES, Math.min(cell.length, row.length))
                : 1;
    }

    /** The application's key of an entity. */
    static String entityIn(byte[] key) {
        String name = describe(key);
        return isOfFirstKind(key) ? name : name.substring(name.indexOf('/') + 1);
    }

    /** The parts with which an index refers to a value: its entity, and for a row also its generation and key. */
    static byte[] ownerParts(byte[] key) {
        if (isEntity(key)) {
            return isOfFirstKind(key) ? part(key) : part(entityIn(key));
        }
        return Arrays.copyOfRange(key, endOfPart(key, SPACE_BYTES), key.length);
    }

    /** The position after the part that begins at another. */
    static int endOfPart(byte[] key, int start) {
        int at = start;
        while (key[at] != 0) {
            at++;
        }
        return at + 1;
    }

    static byte[] part(String text) {
        return part(utf8(text));
    }

    static byte[] part(byte[] bytes) {
        return escaped(bytes, 1);
    }

    static byte[] escaped(byte[] bytes) {
        return escaped(bytes, 0);
    }

    private static byte[] escaped(byte[] bytes, int trailingZeros) {
        int size = bytes.length + trailingZeros;
        for (byte each : bytes) {
            size += each == 0 || each == 1 ? 1 : 0;
        }
        byte[] out = new byte[size];
        int length = 0;
        for (byte each : bytes) {
            if (each == 0 || each == 1) {
                out[length++] = 1;
                out[length++] = (byte) (each + 1);
            } else {
                out[length++] = each;
            }
        }
        return out;
    }

    /** Unlike {@link String#getBytes}, it keeps unpaired surrogates apart from question marks. */
    static byte[] utf8(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        if (text.equals(new String(bytes, UTF_8))) {
            return bytes;
        }
        return join(text.codePoints()
                .mapToObj(point -> Character.getType(point) == Character.SURROGATE
                        ? new byte[] {(byte) 0xED, (byte) (0x80 | (point >> 6 & 0x3F)), (byte) (0x80 | (point & 0x3F))}
                        : Character.toString(point).getBytes(UTF_8))
                .toArray(byte[][]::new));
    }

    /** The parts of a key as text, which is meaningless for a sort key. */
    static List<String> parts(byte[] key) {
        return parts(key, SPACE_BYTES);
    }

    static List<String> parts(byte[] key, int start) {
        List<String> parts = new ArrayList<>();
        byte[] part = new byte[key.length];
        int length = 0;
        for (int at = start; at < key.length; at++) {
            if (key[at] == 0) {
                parts.add(new String(part, 0, length, UTF_8));
                length = 0;
            } else {
                part[length++] = key[at] == 1 ? (byte) (key[++at] - 1) : key[at];
            }
        }
        return parts;
    }

    static byte[] join(byte[]... pieces) {
        int length = 0;
        for (byte[] piece : pieces) {
            length += piece.length;
        }
        byte[] all = new byte[length];
        int at = 0;
        for (byte[] piece : pieces) {
            System.arraycopy(piece, 0, all, at, piece.length);
            at += piece.length;
        }
        return all;
    }

    /** The lowest key above this one. */
    static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /** The lowest key above all that have this prefix, or an empty one if there is none. */
    static byte[] endOf(byte[] prefix) {
        int length = prefix.length;
        while (length > 0 && prefix[length - 1] == -1) {
            length--;
        }
        byte[] end = Arrays.copyOf(prefix, length);
        if (length > 0) {
            end[length - 1]++;
        }
        return end;
    }

    /** Reverses the order of keys of which none is the prefix of another. */
    static byte[] inverted(byte[] bytes) {
        byte[] out = new byte[bytes.length];
        for (int at = 0; at < out.length; at++) {
            out[at] = (byte) ~bytes[at];
        }
        return out;
    }
}
