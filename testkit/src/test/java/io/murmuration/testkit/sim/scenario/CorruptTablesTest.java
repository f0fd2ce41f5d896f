package io.murmuration.testkit.sim.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.Wire;
import io.murmuration.core.client.HashCollector;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.check.RaftChecker;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.EntityReads;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Members whose tables have a corrupt row keep them until they have better ones. */
final class CorruptTablesTest {
    private static final Duration T = Duration.ofMillis(500);
    private static final StateMachine<?> SUMS = Entities.startingFrom(new Sum(0), Add.class, Add::key)
            .on(Add.class, (sum, add, meta) -> Applied.of(new Sum(sum.value() + 1)))
            .answering(Get.class, Get::key, (sum, get) -> sum.value())
            .build(Get.class);

    private final Group group = new Group();
    private final SimNode n3 = group.node("n3");

    record Sum(int value) implements TableProfile.FewEntities {}

    record Add(String key) implements Command<Void> {}

    record Get(String key) implements Query<Integer> {}

    /** Each member has an entity of its name, which only its disk holds. */
    CorruptTablesTest() {
        group.nodes().forEach(node -> node.host().start());
        group.pass(3);
        group.nodes().forEach(node -> group.ask(new Add(node.name())));
        snapshot();
        group.restart(group.nodes());
        group.pass(4);
        snapshot();
    }

    @Test
    void membersThatAreAllCorruptKeepServingAfterVerifyAndARestart() {
        group.nodes().forEach(CorruptTablesTest::corrupt);
        List<Long> runs = runs();

        assertThat(verify().unanswered().values()).hasSize(3).allMatch(TableFailed::tellsOfCorruption);
        group.pass(20);
        group.nodes().forEach(this::readCorruptRow);

        group.ask(new Add("other"));
        assertThat(runs()).isEqualTo(runs);
        assertThat(group.nodes()).allMatch(node -> finding(node).contains("restore a backup"));
        group.restart(group.nodes());
        group.pass(3);
        group.ask(new Add("other"));
        assertThat(group.nodes()).allMatch(node -> finding(node).contains("is corrupt"));
    }

    @Test
    void aMemberThatAReadHasStoppedResumesWhenTheTransfersFindTheOthersCorrupt() {
        group.nodes().forEach(CorruptTablesTest::corrupt);

        readCorruptRow(n3);
        assertThat(n3.reseeds()).isTrue();

        group.await(
                60, () -> group.nodes().stream().allMatch(node -> finding(node).contains("restore a backup")));
        group.ask(new Add("other"));
    }

    @Test
    void twoIdleMembersTakeTheTableOfTheThirdAtTheIndexOfTheirOwn() {
        group.nodes().stream().filter(node -> !node.leads()).forEach(CorruptTablesTest::corrupt);

        assertThat(verify().hashes()).hasSize(1);

        assertRepaired();
    }

    @Test
    void aMembersOwnSnapshotsDoNotOvertakeItsReplacement() {
        beginRepair(SnapshotRpc.SnapshotChunk.class);
        group.ask(new Add("other"));
        snapshot();

        // Only the download that has begun can succeed.
        group.lost = SnapshotRpc.SnapshotHeld.class;

        assertRepaired();
    }

    @Test
    void aCrashDuringTheDownloadLeavesTheOldTableAndTheScanResumesTheRepair() {
        beginRepair(SnapshotRpc.SnapshotChunk.class);

        group.restart(List.of(n3));
        group.await(10, () -> finding(n3).contains("is corrupt"));
        group.lost = Void.class;

        assertRepaired();
    }

    @Test
    void aCrashAfterTheDownloadLeavesTheNewTable() {
        beginRepair(GroupMessage.TableReplaced.class);
        group.lost = SnapshotRpc.SnapshotChunk.class;

        group.restart(List.of(n3));

        assertRepaired();
    }

    private void beginRepair(Class<?> lost) {
        group.lost = lost;
        corrupt(n3);
        verify();
        group.pass(1);
        assertThat(finding(n3)).contains("keeps its table");
    }

    private void assertRepaired() {
        group.await(
                30, () -> group.nodes().stream().noneMatch(node -> node.disk().withoutState()));
        group.pass(8);
        HashCollector.Result result = verify();
        assertThat(result.hashes().values())
                .hasSize(3)
                .containsOnly(result.hashes().get("n1"));
        assertThat(group.nodes()).allSatisfy(node -> {
            assertThat(finding(node)).isEmpty();
            assertThat(node.disk().tables().copy()).hasSize(1);
        });
    }

    private static void corrupt(SimNode node) {
        node.disk().tables().damageRow(node.name().getBytes(UTF_8));
    }

    private void readCorruptRow(SimNode node) {
        node.post(
                ActorKind.GATEWAY,
                ActorKind.MACHINE,
                new MachineMessage.Read(0, read -> EntityReads.answer(SUMS, read.state(), new Get(node.name()))));
        group.pass(1);
    }

    private void snapshot() {
        group.pass(1);
        group.nodes().forEach(node -> node.post(ActorKind.GROUP, ActorKind.MACHINE, new SnapshotsMessage.TakeNow()));
        group.pass(1);
    }

    private HashCollector.Result verify() {
        List<HashCollector.Result> results = new ArrayList<>();
        group.leader().post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Verify(10 * T.toNanos(), results::add));
        group.await(20, () -> !results.isEmpty());
        return results.get(0);
    }

    private List<Long> runs() {
        return group.nodes().stream()
                .map(node -> node.instanceOf(ActorKind.MACHINE))
                .toList();
    }

    private static String finding(SimNode node) {
        for (StatusPart part : node.statusParts()) {
            if (part instanceof StatusPart.OfMachine machine && machine.table() != null) {
                return machine.table().unreadable();
            }
        }
        return "no state";
    }

    private static final class Group extends EngineGroup {
        /** The type of the messages that never arrive. */
        Class<?> lost = Void.class;

        private final ScenarioCalls calls = new ScenarioCalls();
        private final RaftChecker checker = new RaftChecker(group(), QuiescenceChecker.undisturbed(3)) {};
        private final TableProfile tables = new TableProfile(SUMS.initial(), 1, false);

        Group() {
            super(newEngine(), 0, SimGroup.of(List.of("n1", "n2", "n3"), List.of(SUMS), null, T, List.of()), 0);
            tables.calm();
            tables.alwaysOnDisk();
            engine.calm();
            engine.addHosts(List.of(this));
        }

        private static SimEngine newEngine() {
            FaultProfile profile = new FaultProfile(Set.of(), 3, T.toNanos(), 1, null);
            return new SimEngine(1, profile, new SimEngine.Layout(3, 1, 1), new Trace(null), (node, why) -> {
                throw new AssertionError(why);
            });
        }

        void restart(List<SimNode> targets) {
            targets.forEach(node -> node.host().crash(0));
            targets.forEach(node -> node.host().start());
        }

        SimNode leader() {
            await(20, () -> nodes().stream().anyMatch(SimNode::leads));
            return nodes().stream().filter(SimNode::leads).findFirst().orElseThrow();
        }

        void ask(Command<?> command) {
            SimNode node = leader();
            SimCall call = calls.next(node, command, false, 10 * T.toNanos());
            node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
            await(20, () -> call.status != SimCall.Status.OPEN);
            assertThat(call.failure).isNull();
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
            if (!lost.isInstance(message.body())) {
                super.transmit(node, from, other, to, message);
            }
        }

        @Override
        public void post(SimNode node, ActorKind from, ActorKind to, Object message) {
            if (!lost.isInstance(message)) {
                super.post(node, from, to, message);
            }
        }

        @Override
        public StateMachine<?> machine(SimNode node) {
            return SUMS;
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
