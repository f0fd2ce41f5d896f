package io.murmuration.persistence.snapshot;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Cuts a stream of a known length into the blocks of a snapshot file. */
public final class SnapshotOutput extends OutputStream {
    /** Small enough that loading a block needs no copy, and no humongous allocation on any usual heap. */
    public static final int BLOCK_BYTES = 256 << 10;

    private final SnapshotFile.BlockWriter writer;
    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    private long left;

    public SnapshotOutput(SnapshotFile.BlockWriter writer, long bytes) {
        this.writer = writer;
        this.left = bytes;
    }

    @Override
    public void write(int octet) throws IOException {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        left -= length;
        int at = offset;
        while (at < offset + length) {
            int some = Math.min(block.remaining(), offset + length - at);
            block.put(bytes, at, some);
            at += some;
            if (!block.hasRemaining()) {
                writeBlock();
            }
        }
    }

    /** Writes the last block, and throws if the stream did not have the announced length. */
    public void finish() throws IOException {
        if (left != 0) {
            throw new IOException("the source of the snapshot changed its size while it was being copied");
        }
        if (block.position() > 0) {
            writeBlock();
        }
    }

    private void writeBlock() throws IOException {
        writer.write(block.flip());
        block.clear();
    }
}
