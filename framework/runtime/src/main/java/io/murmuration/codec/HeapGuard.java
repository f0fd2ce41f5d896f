package io.murmuration.codec;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.SoftReference;
import org.jspecify.annotations.Nullable;

/**
 * Aborts decoding before it exhausts the heap. It holds a reserve through a soft reference, which the JVM clears before
 * any thread gets an {@link OutOfMemoryError}. The freed reserve gives other threads room until the next read fails and
 * the partial copy becomes garbage. Not thread-safe.
 */
final class HeapGuard {

    private static final long RESERVE_BYTES =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

    /** Smaller inputs are not worth the reserve. */
    private static final long INPUT_BYTES_MIN = 1 << 20;

    /** Below the size at which G1 allocates an array as a humongous object. */
    private static final int CHUNK_BYTES = 256 << 10;

    private final @Nullable SoftReference<byte[][]> reserve;
    private boolean tripped;

    HeapGuard(long inputBytes) {
        reserve = inputBytes < INPUT_BYTES_MIN
                ? null
                : new SoftReference<>(new byte[(int) (RESERVE_BYTES / CHUNK_BYTES)][CHUNK_BYTES]);
    }

    /** Whether a read has failed because of the heap. */
    boolean hasTripped() {
        return tripped;
    }

    InputStream guard(InputStream input) {
        return new FilterInputStream(input) {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (reserve != null && reserve.get() == null) {
                    tripped = true;
                    throw new IOException("The heap is nearly full.");
                }
                return super.read(into, offset, length);
            }
        };
    }
}
