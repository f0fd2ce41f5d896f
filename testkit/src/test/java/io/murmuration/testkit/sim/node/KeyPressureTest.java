package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.HeapQuota;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Fold;
import io.murmuration.machine.StateMachine;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a leader does with idempotency keys when its node is short of memory. */
final class KeyPressureTest {
    private static final long DEFAULT_BYTES = 64 << 20;
    private static final int KEYS = 600;

    /** It is rejected with a reason of this length, because the simulator gives other replies no real size. */
    record Echo(String key, int length) implements Command<String> {}

    private int percentFull;

    private LoneLeader leader(boolean plain, boolean onDisk, int keys, int replyLength) {
        Fold<Integer, Echo, String> rejects =
                (value, echo, meta) -> Applied.rejected(value, "no" + "x".repeat(echo.length()));
        LoneLeader leader = new LoneLeader(
                plain
                        ? StateMachine.startingFrom(0).on(Echo.class, rejects).covering(Echo.class)
                        : Entities.startingFrom(0, Echo.class, Echo::key)
                                .on(Echo.class, rejects)
                                .build(),
                onDisk);
        leader.tasks.limitData(new HeapQuota() {
            @Override
            public boolean isScarce() {
                return percentFull > 50;
            }

            @Override
            public boolean isNearlyFull() {
                return percentFull > 90;
            }

            @Override
            public long share() {
                return 400_000;
            }
        });
        IntStream.range(0, keys).forEach(key -> leader.ask("k" + key, new Echo("a", replyLength)));
        return leader;
    }

    private long limitAt(LoneLeader leader, int percent, long millis) {
        percentFull = percent;
        leader.pass(millis);
        return leader.view().keyLimit().retention().bytes();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdleGroupGivesWayInStepsAndRecovers(boolean plain) {
        LoneLeader leader = leader(plain, false, KEYS, 0);
        assertThat(limitAt(leader, 80, 6_000)).isEqualTo(DEFAULT_BYTES);

        long lowered = limitAt(leader, 95, 5_000);
        assertThat(leader.view().keys()).isBetween(440, 450);
        assertThat(leader.view().keyLimit()).matches(limit -> limit.reached() && limit.lowered());
        assertThat(limitAt(leader, 70, 20_000)).isEqualTo(lowered);
        assertThat(limitAt(leader, 95, 30_000)).isEqualTo(100_000);
        assertThat(limitAt(leader, 40, 5_000)).isEqualTo(DEFAULT_BYTES);
    }

    @Test
    void anIdleGroupFreesItsReplies() {
        LoneLeader leader = leader(false, false, 100, 1_000);
        assertThat(leader.machine.appliedState().managed().keys.bytes()).isGreaterThan(200_000);

        limitAt(leader, 95, 30_000);

        assertThat(leader.machine.appliedState().managed().keys.bytes()).isLessThanOrEqualTo(100_000);
        assertThat(leader.view().keys()).isEqualTo(100);
    }

    @Test
    void keysOnDiskStay() {
        assertThat(limitAt(leader(false, true, KEYS, 0), 95, 6_000)).isEqualTo(DEFAULT_BYTES);
    }
}
