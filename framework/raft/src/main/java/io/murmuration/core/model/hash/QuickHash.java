package io.murmuration.core.model.hash;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A 64-bit hash for the hot path. It detects bugs, not attacks. Its results are stored and compared between builds, so
 * it must never change. Not thread-safe.
 */
public final class QuickHash implements HashSink {
    private static final long START = 1;

    private long hash = START;

    /** Bijective in each argument, so that changing one input always changes the result. */
    public static long mix(long hash, long word) {
        long mixed = (hash ^ word) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ mixed >>> 32) * 0xD6E8FEB86659FD93L;
        return mixed ^ mixed >>> 32;
    }

    @Override
    public QuickHash octet(int value) {
        return number(0x100 | (value & 0xFF));
    }

    @Override
    public QuickHash number(long value) {
        hash = mix(hash, value);
        return this;
    }

    @Override
    public QuickHash text(String value) {
        return number((long) value.length() << Integer.SIZE ^ value.hashCode());
    }

    @Override
    public QuickHash bytes(byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(value, 0, value.length);
        return number((long) value.length << Integer.SIZE | crc.getValue());
    }

    @Override
    public byte[] finish() {
        return ByteBuffer.allocate(Long.BYTES).putLong(take()).array();
    }

    /** Like {@link #finish}, as a number. */
    public long take() {
        long result = hash;
        hash = START;
        return result;
    }
}
