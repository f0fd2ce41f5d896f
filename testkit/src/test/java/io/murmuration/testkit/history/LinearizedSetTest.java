package io.murmuration.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class LinearizedSetTest {
    /** The search keeps an image for each visit, so their sum is its memory. */
    @Test
    void staysSmallWhileAnEarlyOperationIsInFlight() {
        int operations = 20_000;
        LinearizedSet set = new LinearizedSet(operations, 0);
        long longs = 0;

        for (int id = 1; id < operations; id++) {
            set.add(id);
            longs += set.image().length;
        }

        assertThat(longs).isLessThanOrEqualTo(5L * operations);
    }

    @Test
    void hasOneImageForEachSet() {
        long seed = 20;
        Random random = new Random(seed);
        // Words of the set, two of them not whole; those of unknown operations begin at 200.
        int[] ends = {0, 64, 128, 192, 200, 264, 270};
        LinearizedSet set = new LinearizedSet(200, 70);
        BitSet ids = new BitSet();
        Map<List<Long>, BitSet> images = new HashMap<>();
        Map<BitSet, List<Long>> sets = new HashMap<>();

        for (int step = 0; step < 20_000; step++) {
            int word = random.nextInt(ends.length - 1);
            boolean whole = random.nextBoolean();
            int first = ends[word] + (whole ? 0 : 5);
            int end = whole ? ends[word + 1] : first + 1;
            boolean add = random.nextBoolean();
            for (int id = first; id < end; id++) {
                if (add) {
                    set.add(id);
                } else {
                    set.remove(id);
                }
            }
            ids.set(first, end, add);

            List<Long> image = Arrays.stream(set.image()).boxed().toList();
            BitSet now = (BitSet) ids.clone();
            assertThat(images.getOrDefault(image, now))
                    .as("seed %d, step %d", seed, step)
                    .isEqualTo(now);
            assertThat(sets.getOrDefault(now, image))
                    .as("seed %d, step %d", seed, step)
                    .isEqualTo(image);
            images.put(image, now);
            sets.put(now, image);
        }

        assertThat(sets).hasSizeGreaterThan(1_000);
    }
}
