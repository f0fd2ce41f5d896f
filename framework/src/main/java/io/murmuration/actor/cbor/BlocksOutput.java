package io.murmuration.actor.cbor;

import io.murmuration.core.model.Blocks;
import java.io.IOException;
import java.io.OutputStream;

/** Mutable. What is written goes into blocks. An encoder that exceeds the bound is stopped by an exception. */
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

    /** Jackson lets this one through as it is. */
    private static IOException tooLarge(Blocks.TooLargeException cause) {
        return new IOException(cause.getMessage(), cause);
    }
}
