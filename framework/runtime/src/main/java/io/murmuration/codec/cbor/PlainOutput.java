package io.murmuration.codec.cbor;

import static io.murmuration.codec.cbor.PlainInput.BYTES;
import static io.murmuration.codec.cbor.PlainInput.FALSE;
import static io.murmuration.codec.cbor.PlainInput.FLOAT64;
import static io.murmuration.codec.cbor.PlainInput.FOLLOWS;
import static io.murmuration.codec.cbor.PlainInput.NEGATIVE;
import static io.murmuration.codec.cbor.PlainInput.TEXT;
import static io.murmuration.codec.cbor.PlainInput.TRUE;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes the subset of CBOR (RFC 8949) that {@link PlainRecordWriter} needs, on the hot path. Like Jackson, it uses the
 * shortest form of each integer. Not thread-safe.
 */
final class PlainOutput {
    /** Jackson splits longer strings into chunks. */
    static final int TEXT_MAX = 3_900;

    private byte[] bytes;
    private int at;

    PlainOutput(int capacity) {
        bytes = new byte[capacity];
    }

    void put(byte one) {
        reserve(1);
        bytes[at++] = one;
    }

    void put(byte[] some) {
        reserve(some.length);
        System.arraycopy(some, 0, bytes, at, some.length);
        at += some.length;
    }

    void int64(long value) {
        head(value < 0 ? NEGATIVE : 0, value < 0 ? ~value : value);
    }

    void bool(boolean value) {
        put(value ? TRUE : FALSE);
    }

    void float64(double value) {
        put(FLOAT64);
        number(Double.doubleToLongBits(value), Long.BYTES);
    }

    void bytes(byte[] value) {
        head(BYTES, value.length);
        put(value);
    }

    /** Writes an ASCII string. Returns false if Jackson must write it, after which the caller must stop writing. */
    boolean ascii(String value) {
        if (value.length() > TEXT_MAX) {
            return false;
        }
        byte[] latin = value.getBytes(StandardCharsets.ISO_8859_1);
        for (int i = 0; i < latin.length; i++) {
            if (latin[i] < 0 || latin[i] != value.charAt(i)) {
                return false;
            }
        }
        head(TEXT, latin.length);
        put(latin);
        return true;
    }

    byte[] written() {
        return at == bytes.length ? bytes : Arrays.copyOf(bytes, at);
    }

    private void head(int type, long number) {
        int first = type << 5;
        if (number < FOLLOWS) {
            put((byte) (first | (int) number));
            return;
        }
        int power = number < 1 << 8 ? 0 : number < 1 << 16 ? 1 : number < 1L << 32 ? 2 : 3;
        put((byte) (first | FOLLOWS + power));
        number(number, 1 << power);
    }

    private void number(long number, int size) {
        reserve(size);
        for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) {
            bytes[at++] = (byte) (number >>> shift);
        }
    }

    private void reserve(int more) {
        if (bytes.length - at < more) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, at + more));
        }
    }
}
