package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.MachineRpc;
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
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** A group of entities begins to log results, although its members have folded differently, lag or restart. */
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
    void membersThatDifferServeAtTheOldLevelUntilAReseed() {
        group.deployed.put(n3, DOUBLE);
        group.startAndUpgrade();
        group.deployed.clear();
        n3.host().crash(0);
        group.leader();
        n3.host().start();
        group.pass(120);

        group.ask(new Add(1));
        assertThat(group.problem()).contains("the state of n3 differs");
        assertThat(group.nodes()).noneMatch(ActivationScenariosTest::isActivated);

        n3.post(ActorKind.CALLER, ActorKind.GATEWAY, new GatewayMessage.Reseed());
        group.awaitActivation();
        assertSums(6);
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
        group.losesConfirmations = true;
        group.startAndUpgrade();
        SimNode leader = group.leader();
        SimNode lagging = leader.equals(n3) ? group.node("n1") : n3;
        group.await(20, () -> group.compared);
        group.losesEntriesTo = lagging;
        group.ask(new Add(10));
        group.losesSnapshots = crashesBeforeTheSnapshot;
        group.losesConfirmations = false;
        group.await(20, () -> isActivated(leader));
        lagging.host().crash(0);
        group.pass(2);
        group.losesSnapshots = false;
        group.restart(group.nodes().stream().filter(SimNode::up).toList());
        group.pass(3);

        group.losesEntriesTo = null;
        group.deployed.put(lagging, DOUBLE);
        lagging.host().start();
        group.awaitActivation();
        assertSums(15);

        group.nodes().forEach(node -> group.deployed.put(node, DOUBLE));
        group.restart(group.nodes());
        assertSums(15);
    }

    private void assertSums(int expected) {
        group.pass(3);
        assertThat(group.nodes())
                .allSatisfy(node -> assertThat(
                                ((Entities<?>) node.state()).find("sum").orElseThrow())
                        .isEqualTo(new Sum(expected)));
    }

    private static boolean isActivated(SimNode node) {
        return node.machine() != null && node.machine().members().featureLevel() == FeatureLevel.LOGGED_RESULTS;
    }

    /** Three members that keep their whole log. Only Raft's rules are checked, because they fold differently. */
    private static final class Group extends EngineGroup {

        final Map<SimNode, StateMachine<?>> deployed = new HashMap<>();
        SimNode losesHashesOf;
        SimNode losesEntriesTo;
        /** Concerns only those after a comparison. */
        boolean losesConfirmations;

        boolean losesSnapshots;
        boolean compared;

        private final ScenarioCalls calls = new ScenarioCalls();
        private final RaftChecker checker = new RaftChecker(group(), QuiescenceChecker.undisturbed(3)) {};
        private final TableProfile tables = new TableProfile(SINGLE.initial(), 1, false);
        private int level = FeatureLevel.CHECKED_REPLAY;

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

        /** Adds 5 at the old level, takes a snapshot, and restarts the members with the new one allowed. */
        void startAndUpgrade() {
            nodes().forEach(node -> node.host().start());
            pass(3);
            ask(new Add(5));
            pass(1);
            nodes().forEach(node -> node.post(ActorKind.GROUP, ActorKind.MACHINE, new SnapshotsMessage.TakeNow()));
            pass(1);
            level = FeatureLevel.LOGGED_RESULTS;
            restart(nodes());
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

        void ask(Command<?> command) {
            SimNode node = leader();
            SimCall call = calls.next(node, command, false, 10 * T.toNanos());
            node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
            await(20, () -> call.status != SimCall.Status.OPEN);
            assertThat(call.failure).isNull();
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
            boolean lost = (message.body() instanceof LogRpc.LevelConfirmed && losesConfirmations && compared)
                    || (message.body() instanceof LogRpc.AppendEntries
                            && node(other).equals(losesEntriesTo));
            if (!lost) {
                super.transmit(node, from, other, to, message);
            }
        }

        @Override
        public void post(SimNode node, ActorKind from, ActorKind to, Object message) {
            compared |= message instanceof LogMessage.Compared;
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
        public int featureLevel(SimNode node) {
            return level;
        }

        @Override
        public boolean mayFailToFold(SimNode node) {
            return false;
        }
    }
}
