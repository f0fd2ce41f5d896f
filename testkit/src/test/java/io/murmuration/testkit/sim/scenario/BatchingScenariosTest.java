package io.murmuration.testkit.sim.scenario;

import static io.murmuration.testkit.sim.profile.FaultProfile.MICRO;
import static io.murmuration.testkit.sim.profile.FaultProfile.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.Wire;
import io.murmuration.testkit.sim.check.InvariantChecker;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.check.RaftChecker;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Groups under all invariants get commands through n1, which has the limits of production. */
final class BatchingScenariosTest {
    private static final long T = 500 * MILLI;
    private static final int COMMANDS = 1_200;
    private static final long BUSY = 50 * MICRO;

    private static final long NEAR = 200 * MICRO;

    private SimEngine engine;
    private List<Shard> shards;

    /** The processor time that a node needs to receive a message, and until when each node is busy with that. */
    private long perMessage;

    private final long[] busyUntil = new long[3];
    private int messages;
    private int fsyncs;

    @Test
    void busyGroupsShareRounds() {
        start(4, NEAR);

        run(COMMANDS, BUSY);

        assertThat(messages).isLessThan(COMMANDS);
        assertThat(fsyncs).isLessThan(COMMANDS / 4);
    }

    @Test
    void aSlowGroupDelaysNoOther() {
        start(4, NEAR);
        double before = run(COMMANDS, BUSY).getAverage();

        shards.get(0).hop = 3 * MILLI;
        run(COMMANDS, BUSY);

        assertThat(run(COMMANDS, BUSY).getAverage()).isLessThan(1.1 * before);
    }

    @Test
    void aGroupThatIsCutOffDelaysNoOther() {
        start(4, NEAR);
        LongSummaryStatistics before = run(COMMANDS, BUSY);

        shards.get(0).hop = 10 * T;

        // The load ends within the first round, so only a timer can end that.
        assertThat(run(40, BUSY).getMax()).isLessThan(before.getMax() * 6 / 5);
        assertThat(run(COMMANDS, BUSY).getAverage()).isLessThan(1.1 * before.getAverage());
    }

    @Test
    void aSingleCommandOfAnIdleGroupDoesNotWaitForBusyGroups() {
        start(5, NEAR);
        Shard idle = shards.get(4);
        shards = shards.subList(0, 4);
        long alone = run(8, 50 * MILLI).getMax();

        List<SimCall> calls = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            engine.later(COMMANDS / 4 * BUSY + 300 * MICRO * i, "", () -> calls.add(idle.ask()));
            run(COMMANDS / 2, BUSY);
        }

        assertThat(calls.stream().map(call -> call.endedAt - call.calledAt))
                .hasSize(4)
                .allMatch(nanos -> nanos > 0 && nanos < 1.1 * alone);
    }

    @Test
    void distantGroupsDoNotWaitForEachOther() {
        start(4, 10 * MILLI);
        double alone = run(8, 50 * MILLI).getAverage();

        assertThat(run(400, MILLI / 2).getAverage()).isLessThan(1.1 * alone);
    }

    @Test
    void manyBusyGroupsHoldNewCommandsBackUntilTheirAnswers() {
        // With fewer groups, it is chance whether 16 stay busy at once. Without gathering, these need twice as many.
        int groups = 32;

        assertThat(messagesPerCommand(groups, 1_024)).isLessThan(0.015 * groups);
    }

    @Test
    void groupsWithManyCommandsInFlightTakeTurnsWithLargeBatches() {
        assertThat(messagesPerCommand(64, 4_096)).isLessThan(0.175);
    }

    /** Measures a closed loop on nodes whose processors are the limit. */
    private double messagesPerCommand(int groups, int callers) {
        start(groups, NEAR);
        perMessage = 200 * MICRO;
        SimCall[] calls = new SimCall[callers];
        keepAsking(calls, 2 * callers);
        messages = 0;
        keepAsking(calls, 2 * callers);
        return messages / (2.0 * callers);
    }

    /** Each caller asks a random group as soon as it has an answer, until this many commands have been sent. */
    private void keepAsking(SimCall[] calls, int commands) {
        Random random = new Random(commands);
        for (int sent = 0, turn = 0; sent < commands; turn++) {
            SimCall last = calls[turn % calls.length];
            if (last == null || last.status == SimCall.Status.OK) {
                calls[turn % calls.length] =
                        shards.get(random.nextInt(shards.size())).ask();
                sent++;
                engine.runFor(5 * MICRO);
            } else if (turn % 256 == 0) {
                assertThat(engine.now() - last.calledAt).isLessThan(2 * T);
                engine.runFor(5 * MICRO);
            }
        }
    }

    private void start(int groups, long hop) {
        engine = new SimEngine(
                1,
                new FaultProfile(Set.of(), 3, T, 1, null),
                new SimEngine.Layout(3, groups, 1),
                new Trace(null),
                (node, why) -> {
                    throw new AssertionError(why);
                });
        shards = IntStream.range(0, groups).mapToObj(Shard::new).toList();
        shards.forEach(shard -> shard.hop = hop);
        engine.calm();
        engine.addHosts(shards);
        shards.get(0).nodes().forEach(node -> node.host().start());
        engine.runFor(10 * T);
        run(8, 50 * MILLI);
    }

    /** Returns the simulated latencies of all groups but the first. */
    private LongSummaryStatistics run(int commands, long interval) {
        messages = 0;
        fsyncs = 0;
        List<SimCall> measured = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            SimCall call = shards.get(i % shards.size()).ask();
            if (i % shards.size() > 0) {
                measured.add(call);
            }
            engine.runFor(interval);
        }
        engine.runFor(T / 4);
        assertThat(measured).allMatch(call -> call.status == SimCall.Status.OK);
        return measured.stream().mapToLong(call -> call.endedAt - call.calledAt).summaryStatistics();
    }

    private final class Shard extends EngineGroup {
        private final ScenarioCalls calls = new ScenarioCalls();
        private final InvariantChecker checker;
        private long hop;

        Shard(int place) {
            super(
                    BatchingScenariosTest.this.engine,
                    place,
                    SimGroup.of(List.of("n1", "n2", "n3"), Registers.machine(), Duration.ofNanos(T), List.of())
                            .named("shard" + place),
                    0);
            checker = new InvariantChecker(group(), QuiescenceChecker.undisturbed(3), calls, ended -> {});
        }

        SimCall ask() {
            SimNode node = node("n1");
            SimCall call = calls.next(node, new Registers.Add("x", 1), false, 10 * T);
            node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
            return call;
        }

        @Override
        public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
            if (to == ActorKind.LOG || to == ActorKind.GATEWAY) {
                messages++;
                int target = node(other).number();
                long arrival = engine.now() + hop;
                if (perMessage > 0) {
                    busyUntil[target] = Math.max(arrival, busyUntil[target]) + perMessage;
                    arrival = busyUntil[target];
                }
                postLater(node(other), to, arrival - engine.now(), message);
            } else {
                super.transmit(node, from, other, to, message);
            }
        }

        @Override
        public void sync(SimNode node) {
            fsyncs++;
            engine.later(node, ActorKind.CALLER, 500 * MICRO, "", node.host()::synced);
        }

        @Override
        public NodeLimits limits() {
            return NodeLimits.WIDE;
        }

        @Override
        public RaftChecker checker() {
            return checker;
        }
    }
}
