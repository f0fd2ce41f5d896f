package io.murmuration.machine.internal;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Tags the positions that queries return with their table, index, direction and entity or partition, and refuses those
 * of other lists. The tag omits the bounds, because a caller may move them between pages.
 *
 * <p>Folds must replay unchanged, so they neither add nor check tags. They can continue at a tagged position, because
 * it sorts between its row and the previous one: a row's position ends with a key in UTF-8 and a 0, and a tag begins
 * with 0xFF, which UTF-8 never has. Callers keep positions, so this form must stay readable.
 *
 * @param owner the entity whose rows are listed, or null for all entities
 */
record QueryPositions(PageSource source, @Nullable String owner) {
    private static final int TAG_BYTES = 6;

    /** Ends a tag. It differs from the end of a plain position in either direction. */
    private static final byte VERSION = 1;

    String tagged(String position) {
        byte[] key = source.suffixAt(position);
        if (!source.descending()) {
            key = Arrays.copyOf(key, key.length - 1);
            key[key.length - 1]--;
        }
        return source.positionOf(CellKeys.join(key, tag()));
    }

    /** Returns the plain position. Of one without a tag, it can check only the form and the bounds. */
    String checked(String position) {
        byte[] key = withoutTag(source.suffixAt(position));
        long parts = IntStream.range(0, key.length).filter(at -> key[at] == 0).count();
        if (parts != partsOfPosition() || key[key.length - 1] != 0 || isPastTheEnd(key)) {
            throw Refusals.ofRange(Refusals.FOREIGN_POSITION);
        }
        return source.positionOf(key);
    }

    private byte[] withoutTag(byte[] given) {
        int length = given.length - TAG_BYTES;
        if (length < 1 || !Arrays.equals(given, length, given.length, tag(), 0, TAG_BYTES)) {
            return given;
        }
        byte[] key = Arrays.copyOf(given, length);
        if (source.descending()) {
            return key;
        }
        key[length - 1]++;
        return CellKeys.after(key);
    }

    private byte[] tag() {
        CRC32 list = new CRC32();
        list.update(CellKeys.part(source.table()));
        list.update(CellKeys.part(source.index()));
        list.update(CellKeys.part(Objects.requireNonNullElse(owner, "")));
        String partition = source.partition();
        if (partition != null) {
            list.update(CellKeys.part(partition));
        }
        return ByteBuffer.allocate(TAG_BYTES)
                .put((byte) 0xFF)
                .putInt((int) list.getValue())
                .put(VERSION)
                .array();
    }

    /** Any sort key, then the entity and generation of a row among all entities, and last its own key. */
    private int partsOfPosition() {
        return (source.index().isEmpty() ? 0 : 1)
                + (owner == null && !source.table().isEmpty() ? 2 : 0)
                + 1;
    }

    private boolean isPastTheEnd(byte[] key) {
        byte[] end = HexFormat.of().parseHex(source.descending() ? source.from() : source.until());
        int order = Arrays.compareUnsigned(key, end);
        return source.descending() ? order < 0 : end.length > 0 && order >= 0;
    }
}
