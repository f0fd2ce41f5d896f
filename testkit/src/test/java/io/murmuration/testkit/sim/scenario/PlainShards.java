package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.ReplayMismatches;
import io.murmuration.core.apply.ReplayOverride;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.check.RaftChecker;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Two groups with the same plain state machine on three nodes, whose releases may fold differently. */
final class PlainShards {
    private static final Duration T = Duration.ofMillis(500);

    final Shard first;
    final Shard second;

    private final SimEngine engine = new SimEngine(
            1,
            new FaultProfile(Set.of(), 3, T.toNanos(), 1, null),
            new SimEngine.Layout(3, 2, 1),
            new Trace(null),
            (node, why) -> {
                throw new AssertionError(why);
            });
    private final Map<Integer, StateMachine<?>> deployed = new HashMap<>();
    private final Map<Integer, ReplayMismatches> mismatches = new HashMap<>();

    /** Starts the first release on all nodes. */
    PlainShards(StateMachine<?>... releases) {

        first = new Shard(0, List.of(releases));
        second = new Shard(1, List.of(releases));
        engine.calm();
        engine.addHosts(List.of(first, second));
        first.nodes().forEach(node -> start(node, releases[0]));
        pass(10_000);
    }

    /** Starts or restarts the process of a replica. */
    void start(SimNode node, StateMachine<?> release) {
        if (node.up()) {
            node.host().crash(0);
        }
        deployed.put(node.number(), release);
        mismatches.put(node.number(), new ReplayMismatches());
        node.host().start();
    }

    void pass(long millis) {
        engine.runFor(millis * FaultProfile.MILLI);
    }

    /** The invariants assume equal folds, so it has none, and its replicas may stop as diverged. */
    final class Shard extends EngineGroup {
        int hashesSent;
        List<ReplayOverride> overrides = List.of();

        private final ScenarioCalls calls = new ScenarioCalls();

        private Shard(int place, List<StateMachine<?>> releases) {
            super(
                    PlainShards.this.engine,
                    place,
                    SimGroup.of(List.of("n1", "n2", "n3"), releases, null, T, List.of())
                            .named("shard" + place),
                    0);
            checkBy(new SimObserver() {
                @Override
                public boolean hasForked() {
                    return true;
                }
            });
        }

        /** Requires that a command through n3 is applied. */
        void ask(Command<?> command) {
            SimNode node = node("n3");
            SimCall call = calls.next(node, command, false, 20 * T.toNanos());
            node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
            while (call.status == SimCall.Status.OPEN) {
                pass(10);
            }
            assertThat(call.status).isEqualTo(SimCall.Status.OK);
        }

        void snapshot(String name) {
            pass(1_000);
            node(name).post(ActorKind.GROUP, ActorKind.MACHINE, new SnapshotsMessage.TakeNow());
            pass(1_000);
        }

        /** The nodes whose replicas have stopped as diverged. */
        List<String> diverged() {
            return nodes().stream().filter(SimNode::diverged).map(SimNode::name).toList();
        }

        @Override
        public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
            hashesSent += message.body() instanceof MachineRpc.OutcomeHash ? 1 : 0;
            super.transmit(node, from, other, to, message);
        }

        @Override
        public StateMachine<?> machine(SimNode node) {
            return deployed.get(node.number());
        }

        @Override
        public ReplayMismatches mismatches(SimNode node) {
            return mismatches.get(node.number());
        }

        @Override
        public RaftChecker checker() {
            throw new UnsupportedOperationException("Another observer has replaced it.");
        }

        @Override
        public List<ReplayOverride> replayOverrides() {
            return overrides;
        }

        /** The log outlasts a snapshot, as in production. */
        @Override
        public NodeLimits limits() {
            NodeLimits wide = NodeLimits.WIDE;
            return new NodeLimits(
                    wide.gatewayBytesMax(), wide.logBytesMax(), 1 << 20, wide.chunkBytes(), wide.machine());
        }
    }
}
