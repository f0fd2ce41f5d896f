package io.murmuration.core.apply.rows;

import io.murmuration.core.model.table.Row;
import io.murmuration.machine.internal.KeyPrefixes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The kinds of rows that are not entities. A row's key is 0xFF, its kind's code, and then a name in UTF-8, or numbers
 * of eight bytes each, or both with 0xFF between them. They are stored, so they must never change.
 */
enum RowKind {
    TIMER(KeyPrefixes.TIMER),
    TIMER_BY_ID(KeyPrefixes.TIMER_BY_ID),
    PARKED_QUEUE(KeyPrefixes.PARKED_QUEUE),
    PARKED(KeyPrefixes.PARKED),
    EFFECT(KeyPrefixes.EFFECT),
    EFFECT_QUEUE(KeyPrefixes.EFFECT_QUEUE),
    QUEUED(KeyPrefixes.QUEUED),
    KEY(KeyPrefixes.KEY),
    KEY_BY_NAME(KeyPrefixes.KEY_BY_NAME);

    private static final int PREFIX_BYTES = 2;

    private final byte code;

    RowKind(byte code) {
        this.code = code;
    }

    /** The numbers must not be negative. Without any, this is the key of the kind's start marker. */
    byte[] key(long... numbers) {
        return join(new byte[0], false, numbers);
    }

    byte[] named(String name) {
        return join(name.getBytes(StandardCharsets.UTF_8), false);
    }

    /** Without numbers, this is the prefix of all rows of a queue. */
    byte[] inQueue(String name, long... numbers) {
        return join(name.getBytes(StandardCharsets.UTF_8), true, numbers);
    }

    private byte[] join(byte[] name, boolean separated, long... numbers) {
        ByteBuffer key =
                ByteBuffer.allocate(PREFIX_BYTES + name.length + (separated ? 1 : 0) + Long.BYTES * numbers.length);
        key.put(KeyPrefixes.NO_ENTITY).put(code).put(name);
        if (separated) {
            key.put(KeyPrefixes.NO_ENTITY);
        }
        for (long number : numbers) {
            key.putLong(number);
        }
        return key.array();
    }

    /** Whether a row is of this kind, and not its start marker. */
    boolean includes(Row row) {
        return row.key().length > PREFIX_BYTES && !Row.isEntity(row.key()) && row.key()[1] == code;
    }

    static String nameIn(byte[] key) {
        return new String(key, PREFIX_BYTES, key.length - PREFIX_BYTES, StandardCharsets.UTF_8);
    }

    /** Returns a key's last number for 1, the one before for 2, and so on. */
    static long numberIn(byte[] key, int fromEnd) {
        return ByteBuffer.wrap(key).getLong(key.length - fromEnd * Long.BYTES);
    }
}
