package io.murmuration.actor.format;

import java.nio.ByteBuffer;
import org.apache.pekko.serialization.JSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the {@code byte[][]} in which a snapshot is passed to its store: the number of arrays, then each array.
 * The embedded store does not need it. Any other store receives a single array, which limits the snapshot's size.
 * Thread-safe.
 */
public final class BlocksSerializer extends JSerializer {
    /** Stored with each snapshot in such a store, so it is not configurable. */
    static final int IDENTIFIER = 7714;

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public boolean includeManifest() {
        return false;
    }

    @Override
    public byte[] toBinary(Object arrays) {
        return toBinary((byte[][]) arrays, Integer.MAX_VALUE - 8);
    }

    /** Serializes into one array of at most {@code bytesMax} bytes. */
    static byte[] toBinary(byte[][] arrays, int bytesMax) {
        BinaryOutput size = BinaryOutput.counting();
        write(size, arrays);
        if (size.total() > bytesMax) {
            throw new IllegalArgumentException("A snapshot of " + size.total() + " bytes does not fit into one array,"
                    + " which the plugin set in murmuration.snapshot-plugin requires. Use"
                    + " \"murmuration.snapshot-store\", which has no such limit, or split the state into more groups.");
        }
        byte[] whole = new byte[size.counted()];
        write(BinaryOutput.into(ByteBuffer.wrap(whole)), arrays);
        return whole;
    }

    @Override
    public Object fromBinaryJava(byte[] bytes, @Nullable Class<?> manifest) {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(bytes));
        byte[][] arrays = in.list(BinaryInput::bytes).toArray(byte[][]::new);
        in.end();
        return arrays;
    }

    private static void write(BinaryOutput out, byte[][] arrays) {
        out.number(arrays.length);
        for (byte[] array : arrays) {
            out.bytes(array);
        }
    }
}
