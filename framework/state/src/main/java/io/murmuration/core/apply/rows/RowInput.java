package io.murmuration.core.apply.rows;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.table.TableFailed;
import java.util.Arrays;

/** Reads what {@link RowOutput} has written. A row that is missing or too short causes a {@link TableFailed}. */
public final class RowInput {
    private final byte[] bytes;
    private int position;

    public RowInput(byte[] bytes) {
        this.bytes = bytes;
    }

    public static TableFailed corrupt() {
        return TableFailed.corrupt(
                "a row of its timers, effects, events or idempotency keys is missing or malformed", null);
    }

    public boolean isAtEnd() {
        return position == bytes.length;
    }

    public long number() {
        long value = 0;
        for (int shift = 0; position < bytes.length; shift += 7) {
            byte octet = bytes[position++];
            value |= (octet & 0x7FL) << shift;
            if (octet >= 0) {
                return value;
            }
        }
        throw corrupt();
    }

    public String text() {
        char[] units = new char[length()];
        for (int at = 0; at < units.length; at++) {
            units[at] = (char) number();
        }
        return new String(units);
    }

    public byte[] bytes() {
        int length = length();
        position += length;
        return Arrays.copyOfRange(bytes, position - length, position);
    }

    public Encoded encoded() {
        return new Encoded((int) number(), text(), bytes());
    }

    private int length() {
        long length = number();
        if (length < 0 || length > bytes.length - position) {
            throw corrupt();
        }
        return (int) length;
    }
}
