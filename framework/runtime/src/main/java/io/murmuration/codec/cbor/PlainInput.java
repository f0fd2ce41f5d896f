package io.murmuration.codec.cbor;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the subset of CBOR (RFC 8949) that {@link PlainRecordReader} needs, on the hot path. Each method reads one
 * value, or returns null if the input holds something else, after which the caller must stop reading. Not thread-safe.
 */
final class PlainInput {
    private static final int UNSIGNED = 0;
    static final int NEGATIVE = 1;
    static final int BYTES = 2;
    static final int TEXT = 3;

    static final byte FALSE = (byte) 0xF4;
    static final byte TRUE = (byte) 0xF5;
    static final byte FLOAT64 = (byte) 0xFB;

    /**
     * The low five bits of the first byte are the argument. From this value on, they give the size of an argument that
     * follows.
     */
    static final int FOLLOWS = 24;

    private static final int FOLLOWS_IN_8 = 27;

    private final byte[] bytes;
    private int at;

    PlainInput(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Encodes a string of at most 23 bytes. */
    static byte[] textOf(byte[] utf8) {
        byte[] text = new byte[utf8.length + 1];
        text[0] = (byte) (TEXT << 5 | utf8.length);
        System.arraycopy(utf8, 0, text, 1, utf8.length);
        return text;
    }

    boolean isAtEnd() {
        return at == bytes.length;
    }

    boolean skip(byte expected) {
        return at < bytes.length && bytes[at++] == expected;
    }

    boolean skip(byte[] expected) {
        int end = at + expected.length;
        if (end > bytes.length || !Arrays.equals(bytes, at, end, expected, 0, expected.length)) {
            return false;
        }
        at = end;
        return true;
    }

    @Nullable
    Long int64() {
        int type = type();
        long argument = type == UNSIGNED || type == NEGATIVE ? argument() : -1;
        if (argument < 0) {
            return null;
        }
        return type == UNSIGNED ? argument : ~argument;
    }

    @Nullable
    Integer int32() {
        Long value = int64();
        return value != null && value.intValue() == value ? (Integer) value.intValue() : null;
    }

    @Nullable
    Boolean bool() {
        if (at == bytes.length || (bytes[at] != TRUE && bytes[at] != FALSE)) {
            return null;
        }
        return bytes[at++] == TRUE;
    }

    @Nullable
    Double float64() {
        return skip(FLOAT64) && bytes.length - at >= Long.BYTES
                ? (Double) Double.longBitsToDouble(number(Long.BYTES))
                : null;
    }

    byte @Nullable [] bytes() {
        int length = type() == BYTES ? length() : -1;
        if (length < 0) {
            return null;
        }
        at += length;
        return Arrays.copyOfRange(bytes, at - length, at);
    }

    /** Reads an ASCII string. Other strings are left to Jackson, which validates UTF-8. */
    @Nullable
    String ascii() {
        int length = type() == TEXT ? length() : -1;
        if (length < 0) {
            return null;
        }
        int start = at;
        at += length;
        for (int i = start; i < at; i++) {
            if (bytes[i] < 0) {
                return null;
            }
        }
        return new String(bytes, start, length, StandardCharsets.ISO_8859_1);
    }

    /** The major type of the next item, or -1 at the end. */
    private int type() {
        return at < bytes.length ? (bytes[at] & 0xFF) >>> 5 : -1;
    }

    /** Reads a length, or returns -1 if it is invalid or exceeds the remaining bytes. */
    private int length() {
        long length = argument();
        return length <= bytes.length - at ? (int) length : -1;
    }

    /** Reads the argument in or after the first byte. Returns -1 if there is none, or if it needs all 64 bits. */
    private long argument() {
        int first = bytes[at++] & 0x1F;
        if (first < FOLLOWS) {
            return first;
        }
        int size = 1 << (first - FOLLOWS);
        return first <= FOLLOWS_IN_8 && bytes.length - at >= size ? Math.max(-1, number(size)) : -1;
    }

    private long number(int size) {
        long number = 0;
        for (int end = at + size; at < end; at++) {
            number = number << 8 | (bytes[at] & 0xFF);
        }
        return number;
    }
}
