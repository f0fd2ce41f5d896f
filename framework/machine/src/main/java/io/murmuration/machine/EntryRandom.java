package io.murmuration.machine;

import java.util.Random;
import java.util.UUID;

/**
 * The generator of {@link Meta#newRandom()}: SplitMix64 behind the methods of {@link Random}, whose algorithms the Java
 * specification fixes. The 48-bit seed of a plain {@code Random} would repeat within some millions of entries. Replay
 * depends on every constant here. Not thread-safe.
 */
final class EntryRandom extends Random {
    private static final long serialVersionUID = 1L;
    private static final long GAMMA = 0x9E3779B97F4A7C15L;

    /** Has no initializer, because the superclass's constructor sets it. */
    private long state;

    /** Step 0 changes nothing, because {@code mix(0)} is 0. */
    EntryRandom(UUID group, long index, long term, int step) {
        super(mix(mix(mix(mix(group.getMostSignificantBits() + GAMMA) ^ group.getLeastSignificantBits()) ^ index)
                ^ term
                ^ mix(step)));
    }

    @Override
    public synchronized void setSeed(long seed) {
        super.setSeed(seed);
        state = seed;
    }

    @Override
    protected int next(int bits) {
        state += GAMMA;
        return (int) (mix(state) >>> (Long.SIZE - bits));
    }

    private static long mix(long word) {
        long mixed = (word ^ word >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }
}
