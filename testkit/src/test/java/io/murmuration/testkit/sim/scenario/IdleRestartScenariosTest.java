package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.election.ElectionSettings;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** A follower that lacks nothing restarts in a group that nobody calls. */
final class IdleRestartScenariosTest {
    private static final long T = LoadedGroup.T;

    /** Only a node with several groups simulates quiescence. */
    private final SimEngine engine = LoadedGroup.newEngine(2);

    @Test
    void itCatchesUpHoweverSoonItRestartsAgain() {
        LoadedGroup group = quiescing(0);
        group.start(10, quiescing(1));
        group.write(1);
        SimNode follower =
                group.nodes().stream().filter(node -> !node.leads()).findFirst().orElseThrow();

        for (long pause = 0; pause < 3 * T; pause += T / 5) {
            restart(follower);
            engine.runFor(pause);
            restart(follower);
            engine.runFor(8 * T);

            assertThat(follower.log().view(follower.nanos()).apart()).isNull();
            assertThat(group.leader().election().isQuiescent()).isTrue();
        }
    }

    private LoadedGroup quiescing(int place) {
        return new LoadedGroup(engine, place, NodeLimits.WIDE, 1L << 30, Long.MAX_VALUE) {
            @Override
            public ElectionSettings election(SimNode node, Duration timeout) {
                return new ElectionSettings(timeout, 0, OptionalInt.empty(), true);
            }
        };
    }

    private static void restart(SimNode node) {
        node.stopGroup();
        node.startGroup();
    }
}
