package io.murmuration.testkit.sim.model;

import io.murmuration.core.model.Encoded;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * Gives the encoding of a {@link SimCodec.Sized} entity its size. Two values differ in a few bytes, so a delta pays.
 * Each node writes other bytes of another length for the same value, as releases may.
 */
public final class Padding {
    private static final byte[] NOISE = new byte[1 << 19];

    static {
        new SplittableRandom(1).nextBytes(NOISE);
    }

    private Padding() {}

    /** The number of the value comes first, and again somewhere in the noise. A checksum comes last. */
    public static Encoded add(Encoded small, int size, int node) {
        byte[] bytes = Arrays.copyOfRange(NOISE, node, 2 * node + size + 3 * Integer.BYTES);
        int number = ByteBuffer.wrap(small.bytes()).getInt();
        ByteBuffer.wrap(bytes)
                .putInt(number)
                .putInt(Integer.BYTES + Math.floorMod(number * 997, size + 1), number)
                .putInt(bytes.length - Integer.BYTES, checksum(bytes));
        return new Encoded(small.serializer(), small.manifest(), bytes);
    }

    /** Whether an entity has no padding, or the one that some node has given it. */
    public static boolean isIntact(byte[] bytes) {
        return bytes.length == Integer.BYTES
                || ByteBuffer.wrap(bytes).getInt(bytes.length - Integer.BYTES) == checksum(bytes);
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
