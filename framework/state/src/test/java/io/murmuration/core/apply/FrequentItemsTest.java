package io.murmuration.core.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class FrequentItemsTest {
    @Test
    void findsTheFrequentItemsAmongManyRareOnesAndBoundsTheirCounts() {
        Random random = new Random(7);
        FrequentItems<Integer> items = new FrequentItems<>();
        Map<Integer, Long> exact = new HashMap<>();
        for (int count = 0; count < 50_000; count++) {
            // The frequent ones begin late, when all counters are taken.
            int item = count > 10_000 && random.nextInt(10) == 0 ? random.nextInt(3) : 3 + random.nextInt(100_000);
            items.add(item);
            exact.merge(item, 1L, Long::sum);
        }

        assertThat(items.top(3)).extracting(FrequentItems.Counted::item).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(items.top(1_000))
                .hasSize(FrequentItems.COUNTERS)
                .allSatisfy(each ->
                        assertThat(exact.get(each.item())).isBetween(each.count() - each.error(), each.count()));
    }
}
