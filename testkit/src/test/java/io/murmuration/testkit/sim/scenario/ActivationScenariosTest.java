package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.check.RaftChecker;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.older.OlderGroup;
import io.murmuration.testkit.sim.older.OlderShape;
import io.murmuration.testkit.sim.older.OlderShape.Ending;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * A group of entities that an older release has stored reaches the floor, although its members have folded differently,
 * lag or restart.
 */
final class ActivationScenariosTest {

    private static final Duration T = Duration.ofMillis(500);
    private static final StateMachine<?> SINGLE = adding(1);
    private static final StateMachine<?> DOUBLE = adding(2);

    private final Group group = new Group();
    private final SimNode n3 = group.node("n3");

    record Sum(int value) implements TableProfile.FewEntities {}

    record Add(int amount) implements Command<Void> {}

    private static StateMachine<?> adding(int factor) {
        return Entities.startingFrom(new Sum(0), Add.class, add -> "sum")
                .on(Add.class, (sum, add, meta) -> Applied.of(new Sum(sum.value() + factor * add.amount())))
                .build();
    }

    @Test
    void membersThatDifferTakeNoCommandUntilAReseed() {
        startWithOtherEntitiesOnN3();

        assertThat(group.ask(new Add(1)).status).isEqualTo(SimCall.Status.FAILED);
        assertThat(group.nodes()).noneMatch(ActivationScenariosTest::isActivated);

        n3.post(ActorKind.CALLER, ActorKind.GATEWAY, new GatewayMessage.Reseed());
        group.awaitActivation();
        assertThat(group.ask(new Add(1)).status).isEqualTo(SimCall.Status.OK);
        assertSums(group.storedSum() + 1);
    }

    @Test
    void removingTheMemberThatDiffersLetsTheOthersServe() {
        startWithOtherEntitiesOnN3();

        SimNode leader = group.leader();
        group.submit(
                leader, group.calls.order(leader, new AdminRequest.RemoveMembers(List.of("n3")), 10 * T.toNanos()));

        assertThat(group.ask(new Add(1)).status).isEqualTo(SimCall.Status.OK);
        assertThat(sumOf(group.leader())).isEqualTo(new Sum(group.storedSum() + 1));
    }

    private void startWithOtherEntitiesOnN3() {
        group.differs = true;
        group.deployed.put(n3, DOUBLE);
        group.store();
        group.deployed.clear();
        group.node("n1").host().start();
        group.node("n2").host().start();
        group.leader();
        n3.host().start();
        group.pass(120);
        assertThat(n3.diverged()).isTrue();
        assertThat(group.problem()).contains("n3: This replica", "has diverged from the majority", "reseed");
    }

    @Test
    void aMemberThatNeverAnswersEndsTheComparisonAndIsAskedAgain() {
        group.losesHashesOf = n3;
        group.startAndUpgrade();
        group.await(150, () -> group.problem() != null);
        assertThat(group.problem())
                .contains("n3: Its state machine did not answer")
                .doesNotContain("longer timeout");

        group.losesHashesOf = null;
        group.awaitActivation();
    }

    @Test
    void aLaggingMemberGetsASnapshotInsteadOfOlderEntries() {
        lagAcrossTheActivation(false);
    }

    @Test
    void membersThatCrashBeforeTheirSnapshotTakeItAfterTheRestart() {
        lagAcrossTheActivation(true);
    }

    private void lagAcrossTheActivation(boolean crashesBeforeTheSnapshot) {
        group.store();
        SimNode lagging = n3;
        group.losesSnapshots = crashesBeforeTheSnapshot;
        group.node("n1").host().start();
        group.node("n2").host().start();
        SimNode leader = group.leader();
        // It shows its hash, and misses the activation that follows.
        group.lagsAfterAComparison = lagging;
        lagging.host().start();
        group.await(20, () -> isActivated(leader));
        assertThat(isActivated(lagging)).isFalse();
        lagging.host().crash(0);
        group.pass(2);
        group.losesSnapshots = false;
        group.restart(group.nodes().stream().filter(SimNode::up).toList());
        group.pass(3);

        assertThat(group.leader().log().base().index())
                .as("The folded entries are dropped")
                .isGreaterThan(lagging.disk().journal().last().index());

        group.lagsAfterAComparison = null;

        lagging.host().start();
        group.awaitActivation();
        assertSums(group.storedSum());

        group.nodes().forEach(node -> group.deployed.put(node, DOUBLE));
        group.restart(group.nodes());
        assertSums(group.storedSum());
    }

    private void assertSums(int expected) {
        group.pass(3);
        assertThat(group.nodes()).map(ActivationScenariosTest::sumOf).containsOnly(new Sum(expected));
    }

    private static Sum sumOf(SimNode node) {
        return (Sum) ((Entities<?>) node.state()).find("sum").orElseThrow();
    }

    private static boolean isActivated(SimNode node) {
        return node.machine() != null && node.machine().members().featureLevel() == FeatureLevel.FLOOR;
    }

    /** Three members that keep their whole log. Only Raft's rules are checked, because they fold differently. */
    private static final class Group extends EngineGroup {

        final Map<SimNode, StateMachine<?>> deployed = new HashMap<>();
        SimNode losesHashesOf;
        SimNode lagsAfterAComparison;
        boolean losesSnapshots;
        boolean compared;
        boolean differs;

        private final ScenarioCalls calls = new ScenarioCalls();
        private final RaftChecker checker = new RaftChecker(group(), QuiescenceChecker.undisturbed(3)) {};
        private final TableProfile tables = new TableProfile(SINGLE.initial(), 1, false);
        private OlderGroup older;

        Group() {
            super(
                    newEngine(),
                    0,
                    SimGroup.of(List.of("n1", "n2", "n3"), List.of(SINGLE, DOUBLE), null, T, List.of()),
                    0);
            tables.calm();
            engine.calm();
            engine.addHosts(List.of(this));
        }

        private static SimEngine newEngine() {
            FaultProfile profile = new FaultProfile(Set.of(), 3, T.toNanos(), 1, null);
            return new SimEngine(1, profile, new SimEngine.Layout(3, 1, 1), new Trace(null), (node, why) -> {
                throw new AssertionError(why);
            });
        }

        /** Each member has folded a part of the log into a snapshot, with the release that is deployed there. */
        void store() {
            var shape = new OlderShape(FeatureLevel.CHECKED_REPLAY, Ending.COMMAND, Ending.COMMAND, true, 3);
            older = new OlderGroup(engine, this, shape, _ -> new Add(1));
            older.install();
        }

        void startAndUpgrade() {
            store();
            nodes().forEach(node -> node.host().start());
        }

        int storedSum() {
            return older.committedCommands();
        }

        void restart(List<SimNode> targets) {
            targets.forEach(node -> node.host().crash(0));
            targets.forEach(node -> node.host().start());
        }

        SimNode leader() {
            await(20, () -> nodes().stream().anyMatch(SimNode::leads));
            return nodes().stream().filter(SimNode::leads).findFirst().orElseThrow();
        }

        String problem() {
            SimNode leader = leader();
            return leader.log().view(leader.nanos()).leading().unverified();
        }

        SimCall ask(Command<?> command) {
            SimNode node = leader();
            return submit(node, calls.next(node, command, false, 10 * T.toNanos()));
        }

        SimCall submit(SimNode node, SimCall call) {
            node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
            await(20, () -> call.status != SimCall.Status.OPEN);
            return call;
        }

        void awaitActivation() {
            await(20, () -> nodes().stream().allMatch(ActivationScenariosTest::isActivated));
        }

        void pass(int seconds) {
            engine.runFor(seconds * FaultProfile.SECOND);
        }

        void await(int timeouts, BooleanSupplier holds) {
            for (long end = now() + timeouts * T.toNanos(); now() < end && !holds.getAsBoolean(); ) {
                engine.runFor(10 * FaultProfile.MILLI);
            }
            assertThat(holds.getAsBoolean()).isTrue();
        }

        @Override
        public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
            boolean lost = message.body() instanceof LogRpc.AppendEntries
                    && compared
                    && node(other).equals(lagsAfterAComparison);
            if (!lost) {
                super.transmit(node, from, other, to, message);
            }
        }

        @Override
        public void post(SimNode node, ActorKind from, ActorKind to, Object message) {
            compared |= message instanceof LogMessage.Compared ended
                    && ended.result().hashes().size() == 3;
            boolean lost = (message instanceof SnapshotsMessage.Take && losesSnapshots)
                    || (message instanceof Wire wire
                            && wire.body() instanceof MachineRpc.HashWanted
                            && to == ActorKind.MACHINE
                            && node.equals(losesHashesOf));
            if (!lost) {
                super.post(node, from, to, message);
            }
        }

        @Override
        public StateMachine<?> machine(SimNode node) {
            return deployed.getOrDefault(node, SINGLE);
        }

        @Override
        public boolean mayDiverge() {
            return differs;
        }

        @Override
        public RaftChecker checker() {
            return checker;
        }

        @Override
        public TableProfile tables() {
            return tables;
        }

        @Override
        public NodeLimits limits() {
            NodeLimits wide = NodeLimits.WIDE;
            return new NodeLimits(
                    wide.gatewayBytesMax(), wide.logBytesMax(), 1 << 20, wide.chunkBytes(), wide.machine());
        }

        @Override
        public boolean mayFailToFold(SimNode node) {
            return false;
        }
    }
}
