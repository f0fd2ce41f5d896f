package io.murmuration.machine.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PartitionUsageTest {
    private final List<Object> held = new ArrayList<>();
    private int requests;

    /** Offers waits that never end, and returns how many the partition then holds. */
    private long offer(FairShare slots, int shard, String partition, int count) {
        for (int sent = 0; sent < count; sent++) {
            String request = partition + "/" + requests++;
            List<Object> evicted = slots.takeOrEvict(request, shard, partition, 64, 0);
            if (evicted != null) {
                held.removeAll(evicted);
                held.add(request);
            }
            assertThat(held).hasSizeLessThanOrEqualTo(64);
        }
        return held.stream()
                .filter(request -> request.toString().startsWith(partition + "/"))
                .count();
    }

    @Test
    void onePartitionMayUseTheWholeLimit() {
        assertThat(offer(new FairShare(1, true), 0, "busy", 100)).isEqualTo(64);
    }

    @Test
    void aQuietPartitionGetsAndKeepsItsSlotsAmongSeveralThatFlood() {
        FairShare slots = new FairShare(3, true);
        for (int round = 0; round < 2; round++) {
            for (int flood = 0; flood < 5; flood++) {
                offer(slots, flood % 2, "flood" + flood, 100);
            }
            assertThat(offer(slots, 0, "quiet", round == 0 ? 8 : 0)).isEqualTo(8);
        }
        assertThat(offer(slots, 2, "of an idle shard", 8)).isEqualTo(8);
    }

    @Test
    void theLargestPartitionPaysInBytesWithItsNewestRequests() {
        PartitionUsage<String> usage = new PartitionUsage<>();
        usage.set("old", "large", 1);
        usage.set("middle", "large", 30);
        usage.set("new", "large", 10);
        usage.set("old", "large", 60);
        usage.set("other", "small", 50);

        assertThat(usage.evictFor("large", 1)).isEmpty();
        assertThat(usage.evictFor("small", 50)).isEmpty();
        assertThat(usage.evictFor("small", 20)).containsExactly("new", "middle");
        usage.set("old", "large", 0);
        assertThat(usage.evictFor("third", 1)).containsExactly("other");
        assertThat(usage.evictFor("third", 1)).isEmpty();
    }
}
