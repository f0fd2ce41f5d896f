package io.murmuration.core.apply.rows;

import io.murmuration.core.model.Encoded;
import java.util.Arrays;

/** Writes the fields of a row's value. */
public final class RowOutput {
    private static final int NUMBER_BYTES_MAX = 10;

    /** Room for a few fields after a large one, which saves copying that again. */
    private static final int SLACK_BYTES = 64;

    /** Beyond this size, the buffer grows by less than its own size. */
    private static final int GROWTH_BYTES = 1 << 20;

    private byte[] bytes = new byte[96];
    private int size;

    /** Seven bits in each byte, lowest first. */
    public RowOutput number(long value) {
        reserve(NUMBER_BYTES_MAX);
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            bytes[size++] = (byte) (rest | 0x80);
        }
        bytes[size++] = (byte) rest;
        return this;
    }

    /** The length and each UTF-16 unit as numbers, because UTF-8 would replace an unpaired surrogate. */
    public RowOutput text(String value) {
        number(value.length());
        for (int at = 0; at < value.length(); at++) {
            number(value.charAt(at));
        }
        return this;
    }

    public RowOutput bytes(byte[] value) {
        number(value.length);
        reserve(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
        return this;
    }

    public RowOutput encoded(Encoded value) {
        return number(Integer.toUnsignedLong(value.serializer()))
                .text(value.manifest())
                .bytes(value.bytes());
    }

    /** Makes room for this many further bytes. */
    public void reserve(int more) {
        if (size + more > bytes.length) {
            bytes = Arrays.copyOf(
                    bytes, Math.max(size + more + SLACK_BYTES, size + Math.min(size, size / 4 + GROWTH_BYTES)));
        }
    }

    public int size() {
        return size;
    }

    public byte[] finish() {
        return Arrays.copyOf(bytes, size);
    }
}
