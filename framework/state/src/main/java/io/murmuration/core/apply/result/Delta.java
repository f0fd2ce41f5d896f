package io.murmuration.core.apply.result;

import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Expresses a value as parts of an earlier one, and new bytes. The stored form is the value's length, and then any
 * number of these three: new bytes, an offset in the base, and how much to copy from there. How the parts are found may
 * change.
 */
final class Delta {

    /** The shortest part that is worth copying, which is also how many bytes identify one. */
    private static final int MATCH_BYTES = 32;

    /** The base is indexed at this many offsets at most. */
    private static final int BLOCKS_MAX = 1 << 15;

    /** How far the search tries only the offsets that follow from an edit in place, before it indexes the base. */
    private static final int NEAR_BYTES = 64;

    /** After this many blocks without a match, the search skips ahead. */
    private static final int SEARCHED_BLOCKS = 8;

    private final byte[] base;
    private final byte[] value;
    private final ByteBuffer valueWords;

    /** Offsets in the base, by the hash of what begins there. */
    private int @Nullable [] blocks;

    private Delta(byte[] base, byte[] value) {
        this.base = base;
        this.value = value;
        this.valueWords = ByteBuffer.wrap(value);
    }

    /** Takes linear time. */
    static byte[] between(byte[] base, byte[] value) {
        return new Delta(base, value).encode();
    }

    static byte[] apply(byte[] base, byte[] delta) {
        RowInput in = new RowInput(delta);
        ByteBuffer value = ByteBuffer.allocate((int) in.number());
        while (value.hasRemaining()) {
            value.put(in.bytes()).put(base, (int) in.number(), (int) in.number());
        }
        return value.array();
    }

    /** The length and the CRC32C. */
    static long checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (long) bytes.length << Integer.SIZE | crc.getValue();
    }

    private byte[] encode() {
        RowOutput out = new RowOutput().number(value.length);
        int written = 0;
        int shift = 0;
        int misses = 0;
        for (int at = 0; at <= value.length - MATCH_BYTES; ) {
            int from = find(at, shift, at - written > NEAR_BYTES);
            if (from < 0) {
                // A match is extended backwards, so ever longer parts of new bytes need not be searched.
                at += ++misses % (SEARCHED_BLOCKS * blockBytes()) == 0 ? (at - written) / 8 : 1;
                continue;
            }
            misses = 0;
            while (at > written && from > 0 && value[at - 1] == base[from - 1]) {
                at--;
                from--;
            }
            int length = matching(at, from);
            out.bytes(Arrays.copyOfRange(value, written, at)).number(from).number(length);
            shift = from - at;
            at += length;
            written = at;
        }
        return out.bytes(Arrays.copyOfRange(value, written, value.length))
                .number(0)
                .number(0)
                .finish();
    }

    /** Returns the offset in the base that continues longest like the value, or -1. */
    private int find(int at, int shift, boolean far) {
        int inPlace = at + shift;
        int fromEnd = at + base.length - value.length;
        int first = matching(at, inPlace);
        int second = fromEnd == inPlace ? 0 : matching(at, fromEnd);
        int near = Math.max(first, second);
        // Similar elements of a list also match briefly at a wrong offset.
        if (far || (near >= MATCH_BYTES && near < blockBytes() && at > 0)) {
            int indexed = lookUp(at, far ? 1 : blockBytes(), Math.max(near, MATCH_BYTES - 1));
            if (indexed >= 0) {
                return indexed;
            }
        }
        return near < MATCH_BYTES ? -1 : first >= second ? inPlace : fromEnd;
    }

    /** Looks for a longer match in the index, by the bytes at a number of successive offsets. */
    private int lookUp(int at, int offsets, int exceeded) {
        int[] index = blocks();
        for (int ahead = 0; ahead < offsets && at + ahead <= value.length - MATCH_BYTES; ahead++) {
            int from = index[hash(valueWords, at + ahead) & (index.length - 1)] - ahead;
            if (matching(at, from) > exceeded + ahead) {
                return from;
            }
        }
        return -1;
    }

    private int matching(int at, int from) {
        if (from < 0 || from >= base.length || base[from] != value[at]) {
            return 0;
        }
        int differs = Arrays.mismatch(value, at, value.length, base, from, base.length);
        return differs < 0 ? value.length - at : differs;
    }

    private int blockBytes() {
        return Math.max(4 * MATCH_BYTES, base.length / BLOCKS_MAX);
    }

    /** Of equal blocks it keeps the first, which has the longest continuation. */
    private int[] blocks() {
        if (blocks == null) {
            blocks = new int[4 * Integer.highestOneBit(1 + base.length / blockBytes())];
            ByteBuffer words = ByteBuffer.wrap(base);
            for (int from = base.length - MATCH_BYTES; from >= 0; from -= blockBytes()) {
                blocks[hash(words, from) & (blocks.length - 1)] = from;
            }
        }
        return blocks;
    }

    private static int hash(ByteBuffer words, int at) {
        long hash = 0;
        for (int offset = 0; offset < MATCH_BYTES; offset += Long.BYTES) {
            hash = (hash ^ words.getLong(at + offset)) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> Integer.SIZE;
        }
        return (int) ((hash * 0x9E3779B97F4A7C15L) >>> Integer.SIZE);
    }
}
