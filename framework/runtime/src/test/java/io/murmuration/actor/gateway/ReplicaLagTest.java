package io.murmuration.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.MachineActivity.Kind;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** When a follower is too far behind to answer queries. */
final class ReplicaLagTest {
    private final MachineActivity machine = new MachineActivity(new AtomicLong()::incrementAndGet);
    private final ReplicaLag lag = new ReplicaLag();

    @Test
    void followerIsBehindFromTheSecondCheckUntilItHasApplied() {
        assertThat(lag.waitsFor(7)).isTrue();
        assertThat(lag.check(machine, false)).isTrue();
        assertThat(lag.isBehind(machine)).isFalse();

        assertThat(lag.check(machine, false)).isFalse();
        assertThat(lag.isBehind(machine)).isTrue();

        machine.waits(Kind.IDLE, 7, 7);
        assertThat(lag.isBehind(machine)).isFalse();
    }

    @Test
    void busyFollowerThatKeepsUpIsNotBehind() {
        for (int index = 1; index < 10; index++) {
            assertThat(lag.waitsFor(index)).isEqualTo(index == 1);
            lag.check(machine, true);
            assertThat(lag.isBehind(machine)).isFalse();
            machine.waits(Kind.IDLE, index, index);
        }
    }

    @Test
    void queriesStayWhileOneOfThemOccupiesTheMachine() {
        machine.begin(Kind.READING);
        lag.waitsFor(7);
        lag.check(machine, true);

        assertThat(lag.check(machine, true)).isTrue();
        assertThat(lag.isBehind(machine)).isFalse();
    }
}
