package io.murmuration.actor.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Corrupts valid bytes from a seed. A reader must return a value or a clear error, with bounded allocation. */
public final class Fuzz {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final long seed = Long.getLong("fuzz.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private int rounds;
    private int refused;

    /** Reads corrupt bytes. */
    @FunctionalInterface
    public interface Reading {
        void run() throws Exception;
    }

    public Random random() {
        return random;
    }

    public <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** A copy with up to three bytes flipped, overwritten, made into a huge number, repeated, or cut off. */
    public byte[] damage(byte[] bytes) {
        byte[] damaged = bytes.clone();
        for (int times = 1 + random.nextInt(3); times > 0; times--) {
            int at = random.nextInt(damaged.length);
            int end = Math.min(damaged.length, at + 1 + random.nextInt(10));
            switch (random.nextInt(6)) {
                case 0 -> damaged[at] ^= (byte) (1 << random.nextInt(8));
                case 1 -> damaged[at] = (byte) random.nextInt();
                case 2 -> Arrays.fill(damaged, at, end, (byte) 0xFF);
                case 3 -> damaged = splice(damaged, at, new byte[] {-1, -1, -1, -1, -1, -1, -1, -1, -1, 1}, at + 1);
                case 4 -> damaged = splice(damaged, end, new byte[0], at);
                default -> damaged = Arrays.copyOf(damaged, end);
            }
        }
        return damaged;
    }

    private static byte[] splice(byte[] bytes, int headEnd, byte[] middle, int tailStart) {
        int tail = bytes.length - tailStart;
        return ByteBuffer.allocate(headEnd + middle.length + tail)
                .put(bytes, 0, headEnd)
                .put(middle)
                .put(bytes, tailStart, tail)
                .array();
    }

    /** Fails unless the reading succeeds, or throws that refusal with a message, within so many bytes of heap. */
    public void check(Class<? extends Exception> refusal, long bytesMax, Reading reading) {
        String where = "-Dfuzz.seed=" + seed + " round " + rounds++;
        long before = THREADS.getCurrentThreadAllocatedBytes();
        Throwable thrown = null;
        try {
            reading.run();
        } catch (Exception | Error e) {
            thrown = e;
        }
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        if (thrown != null) {
            if (!refusal.isInstance(thrown) || thrown.getMessage() == null) {
                throw new AssertionError(where, thrown);
            }
            refused++;
        }
        assertThat(allocated).as("bytes allocated; " + where).isLessThan(bytesMax);
    }

    /** Fails if the corruption was so light or so heavy that only one outcome was exercised. */
    public void requireBothOutcomes() {
        assertThat(refused).as("refusals; -Dfuzz.seed=" + seed).isBetween(rounds / 100, rounds - rounds / 100);
    }
}
