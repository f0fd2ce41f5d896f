package io.murmuration.codec.cbor;

import io.murmuration.core.model.Blocks;
import java.io.IOException;
import java.io.OutputStream;

/** Writes a stream into {@link Blocks}, and throws as soon as it exceeds a size limit. Not thread-safe. */
public final class BlocksOutput extends OutputStream {
    private final Blocks.Builder builder;

    public BlocksOutput(long bytesMax) {
        this.builder = new Blocks.Builder(bytesMax);
    }

    @Override
    public void write(int value) throws IOException {
        try {
            builder.add(value);
        } catch (Blocks.TooLargeException e) {
            throw tooLarge(e);
        }
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
        try {
            builder.add(from, offset, length);
        } catch (Blocks.TooLargeException e) {
            throw tooLarge(e);
        }
    }

    public long size() {
        return builder.size();
    }

    public Blocks written() {
        return builder.build();
    }

    /** Uses an IOException, because Jackson propagates it unwrapped. */
    private static IOException tooLarge(Blocks.TooLargeException cause) {
        return new IOException(cause.getMessage(), cause);
    }
}
