package io.murmuration.testkit.sim.profile;

import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * A seeded SplitMix64 generator (Steele, Lea and Flood 2014) that yields the same numbers on every JDK. It also
 * implements the derived methods, because the JDK does not specify their algorithms. Not thread-safe.
 */
public final class SimRandom implements RandomGenerator {
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private long state;

    public SimRandom(long seed) {
        this.state = mix(seed + GOLDEN);
    }

    /** Returns a stream that depends only on the seed and its name, so that a new stream changes no other. */
    public static SimRandom named(long seed, String name) {
        return new SimRandom(mix(seed) + GOLDEN * name.hashCode());
    }

    /** Returns an independent generator: drawing from one does not affect the other. */
    public SimRandom split() {
        return new SimRandom(nextLong());
    }

    @Override
    public long nextLong() {
        state += GOLDEN;
        return mix(state);
    }

    @Override
    public int nextInt() {
        return (int) (nextLong() >>> 32);
    }

    @Override
    public int nextInt(int bound) {
        return (int) nextLong(bound);
    }

    @Override
    public int nextInt(int origin, int bound) {
        return (int) nextLong(origin, bound);
    }

    /** Reduces 63 bits modulo the bound. The bias is below one in 2^30 for the bounds used here. */
    @Override
    public long nextLong(long bound) {
        if (bound <= 0) {
            throw new IllegalArgumentException("The bound must be positive, but it is " + bound + ".");
        }
        return (nextLong() >>> 1) % bound;
    }

    @Override
    public long nextLong(long origin, long bound) {
        return origin + nextLong(bound - origin);
    }

    @Override
    public boolean nextBoolean() {
        return nextLong() < 0;
    }

    @Override
    public double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }

    public boolean chance(double probability) {
        return probability > 0 && nextDouble() < probability;
    }

    /** Both bounds are inclusive. */
    public long between(long least, long most) {
        return least + nextLong(most - least + 1);
    }

    /** An exponentially distributed delay with this mean, capped at ten times the mean. */
    public long around(long mean) {
        return Math.min(10 * mean, (long) (-StrictMath.log(1 - nextDouble()) * mean));
    }

    public <T> T pick(List<T> list) {
        return list.get(nextInt(list.size()));
    }

    public UUID uuid() {
        return new UUID(nextLong(), nextLong());
    }

    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
