package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.Wire;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.check.RaftChecker;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.older.OlderGroup;
import io.murmuration.testkit.sim.older.OlderShape;
import io.murmuration.testkit.sim.older.OlderShape.Ending;
import io.murmuration.testkit.sim.profile.FaultProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A node stands in for an older release: its election messages have no clock. */
final class OlderPeerScenariosTest {
    private static final Duration T = Duration.ofMillis(500);
    private static final String REFUSAL =
            "n1 stops its replica: n2 runs this group below feature level 8. Stop all nodes";

    private final List<String> trace = new ArrayList<>();
    private final SimEngine engine = new SimEngine(
            1,
            new FaultProfile(Set.of(), 3, T.toNanos(), 1, null),
            new SimEngine.Layout(3, 1, 1),
            new Trace(trace::add),
            (_, why) -> {
                throw new AssertionError(why);
            });
    private final Group group = new Group(engine);
    private final SimNode n1 = group.node("n1");
    private final SimNode n2 = group.node("n2");

    @Test
    void aReplicaWithAStoredLogRefusesTheOlderPeerUntilThatIsUpgraded() {
        var shape = new OlderShape(FeatureLevel.LOGGED_RESULTS, Ending.COMMAND, Ending.COMMAND, false, 0);
        new OlderGroup(engine, group, shape, number -> new Registers.Put("x", number)).install();
        group.older = n2;
        n1.host().start();
        n2.host().start();
        pass(60);

        assertThat(trace)
                .filteredOn(line -> line.contains(REFUSAL))
                .as("It tries again")
                .hasSizeGreaterThan(1);
        assertThat(n1.disk().journal().members().featureLevel()).isEqualTo(FeatureLevel.LOGGED_RESULTS);

        n2.host().crash(0);
        group.older = null;
        n2.host().start();
        pass(20);

        assertThat(List.of(n1, n2)).allMatch(OlderPeerScenariosTest::isAtTheFloor);
    }

    @Test
    void aGroupAtTheFloorAcceptsAPeerThatOnlyLags() {
        group.nodes().forEach(node -> node.host().start());
        pass(20);
        group.older = n2;
        group.nodes().forEach(node -> node.host().crash(0));
        n1.host().start();
        n2.host().start();
        pass(60);

        assertThat(trace).noneMatch(line -> line.contains("stops its replica"));
        assertThat(List.of(n1, n2))
                .allMatch(OlderPeerScenariosTest::isAtTheFloor)
                .anyMatch(SimNode::leads);
    }

    private static boolean isAtTheFloor(SimNode node) {
        return node.machine() != null && node.machine().members().featureLevel() == FeatureLevel.FLOOR;
    }

    private void pass(int timeouts) {
        engine.runFor(timeouts * T.toNanos());
    }

    private static final class Group extends EngineGroup {
        SimNode older;

        private final RaftChecker checker = new RaftChecker(group(), QuiescenceChecker.undisturbed(3)) {};

        Group(SimEngine engine) {
            super(engine, 0, SimGroup.of(List.of("n1", "n2", "n3"), Registers.machine(), T, List.of()), 0);
            engine.calm();
            engine.addHosts(List.of(this));
        }

        @Override
        public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
            Wire sent = node.equals(older) && message.body() instanceof ElectionRpc rpc
                    ? new Wire(message.group(), message.from(), rpc.withClock(0))
                    : message;
            super.transmit(node, from, other, to, sent);
        }

        @Override
        public boolean meetsOlderPeers() {
            return true;
        }

        @Override
        public RaftChecker checker() {
            return checker;
        }
    }
}
