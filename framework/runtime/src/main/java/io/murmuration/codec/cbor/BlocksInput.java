package io.murmuration.codec.cbor;

import io.murmuration.core.model.Blocks;
import java.io.InputStream;
import java.util.Iterator;
import java.util.Objects;

/** Reads {@link Blocks} as a stream. Not thread-safe. */
public final class BlocksInput extends InputStream {
    private final Iterator<byte[]> rest;
    private byte[] open = {};
    private int used;

    public BlocksInput(Blocks blocks) {
        this.rest = blocks.arrays().iterator();
    }

    @Override
    public int read() {
        return advanceBlock() ? open[used++] & 0xFF : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        }
        if (!advanceBlock()) {
            return -1;
        }
        int some = Math.min(length, open.length - used);
        System.arraycopy(open, used, into, offset, some);
        used += some;
        return some;
    }

    /** Moves to the next block if needed, and returns false at the end. Relies on no block being empty. */
    private boolean advanceBlock() {
        if (used == open.length && rest.hasNext()) {
            open = rest.next();
            used = 0;
        }
        return used < open.length;
    }
}
