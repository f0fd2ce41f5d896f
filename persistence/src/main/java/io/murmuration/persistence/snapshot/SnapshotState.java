package io.murmuration.persistence.snapshot;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The state of a snapshot in blocks, so that no array as large as the state is needed.
 *
 * @param asItIs whether the blocks are a saved {@code byte[][]} rather than a serialized object
 * @param serializerId the serializer's id; 0 if none
 * @param manifest the serializer's manifest; empty if none
 * @param blocks the bytes, at most {@link SnapshotFile#BLOCK_BYTES} each and none of them empty
 */
public record SnapshotState(boolean asItIs, int serializerId, String manifest, List<ByteBuffer> blocks) {

    /** Wraps a serialized object without copying it. */
    public static SnapshotState of(StoredObject object) {
        List<ByteBuffer> blocks = new ArrayList<>();
        byte[] bytes = object.bytes();
        int length;
        for (int at = 0; at < bytes.length; at += length) {
            length = Math.min(SnapshotFile.BLOCK_BYTES, bytes.length - at);
            blocks.add(ByteBuffer.wrap(bytes, at, length).slice());
        }
        return new SnapshotState(false, object.serializerId(), object.manifest(), blocks);
    }

    /** Whether these arrays can be stored directly as blocks. All others go through a serializer. */
    public static boolean takesAsTheyAre(byte[][] arrays) {
        return Arrays.stream(arrays)
                .allMatch(array -> array != null && array.length > 0 && array.length <= SnapshotFile.BLOCK_BYTES);
    }

    /** Wraps the arrays without copying them. */
    public static SnapshotState of(byte[][] arrays) {
        return new SnapshotState(
                true, 0, "", Arrays.stream(arrays).map(ByteBuffer::wrap).toList());
    }

    long size() {
        return blocks.stream().mapToLong(ByteBuffer::remaining).sum();
    }

    /** What was saved by {@link #of(byte[][])}. */
    public byte[][] arrays() {
        return blocks.stream().map(SnapshotState::bytes).toArray(byte[][]::new);
    }

    /** What was saved by {@link #of(StoredObject)}. */
    public StoredObject object() {
        ByteBuffer whole = ByteBuffer.allocate(Math.toIntExact(size()));
        blocks.forEach(block -> whole.put(block.duplicate()));
        return new StoredObject(serializerId, manifest, whole.array());
    }

    /** Returns a block's bytes, without copying if it has its own array, as a block read from a file does. */
    private static byte[] bytes(ByteBuffer block) {
        if (block.arrayOffset() == 0 && block.remaining() == block.array().length) {
            return block.array();
        }
        byte[] bytes = new byte[block.remaining()];
        block.duplicate().get(bytes);
        return bytes;
    }
}
