package io.murmuration.machine.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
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
        usage.set("old", 0, "large", 1);
        usage.set("middle", 0, "large", 30);
        usage.set("new", 0, "large", 10);
        usage.set("old", 0, "large", 60);
        usage.set("other", 0, "small", 50);

        assertThat(usage.evictFor(0, "large", 1)).isEmpty();
        assertThat(usage.evictFor(0, "small", 50)).isEmpty();
        assertThat(usage.evictFor(0, "small", 20)).containsExactly("new", "middle");
        usage.set("old", 0, "large", 0);
        assertThat(usage.evictFor(0, "third", 1)).containsExactly("other");
        assertThat(usage.evictFor(0, "third", 1)).isEmpty();
    }

    @Test
    void aShardAtItsShareTakesNothingFromASmallerShard() {
        FairShare slots = new FairShare(2, true);
        offer(slots, 1, "acme", 8);
        for (int tenant = 0; tenant < 100; tenant++) {
            offer(slots, 0, "t" + tenant, 1);
        }
        assertThat(offer(slots, 1, "acme", 0)).isEqualTo(8);
        assertThat(held).hasSize(56);
    }

    @Test
    void onlyALargePartitionLosesASlotAndNoShardExceedsItsShare() {
        int max = 256;
        for (long seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            int shards = 2 + random.nextInt(3);
            int spread = 1 + random.nextInt(14);
            FairShare slots = new FairShare(shards, true);
            Map<Object, Integer> owners = new HashMap<>();
            for (int request = 0; request < 3 * max; request++) {
                int shard = random.nextInt(10) == 0 ? random.nextInt(shards) : 0;
                int partition = shard + shards * random.nextInt(1 << (spread - random.nextInt(2)));
                List<Object> evicted = slots.takeOrEvict(request, shard, partition, max, 0);
                if (evicted == null) {
                    continue;
                }
                for (Object payer : evicted) {
                    assertThat(32 * Collections.frequency(owners.values(), owners.get(payer)))
                            .as("seed %d", seed)
                            .isGreaterThan(owners.size());
                    owners.remove(payer);
                }
                owners.put(request, partition);
            }
            assertThat(owners).as("seed %d", seed).hasSizeLessThanOrEqualTo(max);
            assertThat(owners.values().stream().filter(partition -> partition % shards == 0))
                    .as("seed %d", seed)
                    .hasSizeLessThanOrEqualTo(max / 8 * 7);
        }
    }
}
