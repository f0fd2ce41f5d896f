package io.murmuration.actor.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.driver.HandlerSlots.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HandlerSlotsTest {
    private final HandlerSlots slots = new HandlerSlots(128);
    private final List<Share> woken = new ArrayList<>();

    private int takeAll(Share group, String type) {
        int taken = 0;
        while (group.acquire(type, () -> woken.add(group))) {
            taken++;
        }
        return taken;
    }

    @Test
    void aTypeThatBlocksInEveryGroupLeavesSlotsToOtherTypes() {
        assertThat(IntStream.range(0, 200)
                        .map(i -> takeAll(slots.join(), "sql"))
                        .sum())
                .isEqualTo(112);
        assertThat(takeAll(slots.join(), "mail")).isEqualTo(8);
        assertThat(IntStream.range(0, 8).map(i -> takeAll(slots.join(), "t" + i)))
                .containsOnly(1);
    }

    @Test
    void aGroupWhoseTypesAllBlockLeavesSlotsToOtherGroups() {
        Share blocked = slots.join();
        assertThat(IntStream.range(0, 4).map(i -> takeAll(blocked, "t" + i))).containsExactly(64, 32, 1, 1);
        assertThat(takeAll(slots.join(), "t0")).isGreaterThan(1);
    }

    @Test
    void theNodeNeverExceedsItsBound() {
        assertThat(IntStream.range(0, 200)
                        .map(i -> takeAll(slots.join(), "t" + i))
                        .sum())
                .isEqualTo(128);
    }

    @Test
    void aFreedSlotGoesToTheGroupWithTheFewestAndIsPassedOnIfUnwanted() {
        List<Share> groups = IntStream.range(0, 30).mapToObj(i -> slots.join()).toList();
        List<Share> empty =
                groups.stream().filter(group -> takeAll(group, "sql") == 0).toList();

        groups.get(0).release("sql");
        assertThat(takeAll(groups.get(0), "sql")).isZero();
        empty.get(0).releaseUnclaimed();
        empty.get(2).close();
        empty.get(1).close();

        assertThat(woken).containsExactly(empty.get(0), empty.get(1), empty.get(3));
        assertThat(takeAll(empty.get(3), "sql")).isOne();
    }
}
