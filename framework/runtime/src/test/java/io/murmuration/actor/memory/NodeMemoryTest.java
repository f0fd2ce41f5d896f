package io.murmuration.actor.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NodeMemoryTest {

    private static final long MIB = 1 << 20;

    private long now;
    private final NodeMemory memory = new NodeMemory(() -> 120 * MIB, Long.MAX_VALUE, true, Heap.UNLIMITED, () -> now);
    private final MemoryPool requests = memory.pool(MemoryUse.REQUESTS);

    @Test
    void theOtherUsesDivideWhatTheDataLeaves() {
        MemoryPool.Account data = memory.pool(MemoryUse.DATA).open();
        for (long bytes : new long[] {0, 30 * MIB, 80 * MIB}) {
            data.set(bytes);
            long limits = Stream.of(MemoryUse.values())
                    .filter(use -> use != MemoryUse.DATA)
                    .mapToLong(use -> memory.pool(use).limit())
                    .sum();
            assertThat(bytes + limits).isBetween(119 * MIB, 120 * MIB);
        }
    }

    @Test
    void aHundredStuckGroupsStayWithinTheLimitAndLeaveRoomForAnother() {
        MemoryPool.Account healthy = requests.open();
        for (MemoryPool.Account stuck :
                Stream.generate(requests::open).limit(100).toList()) {
            while (stuck.admits(1_000)) {
                stuck.add(1_000);
            }
        }
        healthy.add(1_000);

        assertThat(requests.isFull()).isFalse();
        assertThat(healthy.admits(1_000)).isTrue();
    }

    @Test
    void theViewShowsWhereTheMemoryIsAndRecentRefusals() {
        requests.open().add(9 * MIB);
        memory.pool(MemoryUse.LOGS).open().add(2 * MIB);
        String cause = requests.refuse();

        assertThat(memory.view(false).summary()).contains("120 MiB", "9 MiB for pending requests; 2 MiB for logs.");
        assertThat(memory.view(false).shortages()).containsExactly(cause);
        now += 6_000_000_000L;
        assertThat(memory.view(false).shortages()).isEmpty();
    }
}
