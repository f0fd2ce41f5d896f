package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.check.InvariantChecker;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.check.RaftChecker;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.EntityReads;
import io.murmuration.testkit.sim.node.IndexChecks;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Three members under all invariants, whose releases, crashes and schema reports a test controls. None may stop. */
final class RedeployedGroup extends EngineGroup {
    private static final Duration T = Duration.ofMillis(500);

    /** The reports that the network has withheld. Running one delivers it, any number of times. */
    final List<Runnable> withheld = new ArrayList<>();

    boolean withholdsReports;

    /** Whether the releases differ only in their resources, from a node's next start on. */
    boolean sharesCode;

    private final ScenarioCalls calls = new ScenarioCalls();
    private final Map<SimNode, StateMachine<?>> deployed = new HashMap<>();
    private final InvariantChecker checker;
    private final TableProfile tables;

    /** Starts the first release on all nodes. */
    RedeployedGroup(StateMachine<?>... releases) {
        super(newEngine(), 0, SimGroup.of(List.of("n1", "n2", "n3"), List.of(releases), null, T, List.of()), 0);
        checker = new InvariantChecker(group(), QuiescenceChecker.undisturbed(3), calls, call -> {});
        tables = new TableProfile(releases[0].initial(), 1, false);
        tables.calm();
        engine.calm();
        engine.addHosts(List.of(this));
        nodes().forEach(node -> node.host().start());
        settle();
    }

    private static SimEngine newEngine() {
        FaultProfile profile = new FaultProfile(Set.of(), 3, T.toNanos(), 1, null);
        return new SimEngine(1, profile, new SimEngine.Layout(3, 1, 1), new Trace(null), (node, why) -> {
            throw new AssertionError(why);
        });
    }

    SimNode leader() {
        await("a leader", () -> nodes().stream().anyMatch(SimNode::leads));
        return nodes().stream().filter(SimNode::leads).findFirst().orElseThrow();
    }

    SimNode follower() {
        SimNode leader = leader();
        return running().stream().filter(node -> node != leader).findFirst().orElseThrow();
    }

    List<SimNode> running() {
        return nodes().stream().filter(SimNode::up).toList();
    }

    /** Starts or restarts nodes with a release. */
    void deploy(StateMachine<?> release, List<SimNode> targets) {
        for (SimNode node : targets) {
            if (node.up()) {
                node.host().crash(0);
            }
            deployed.put(node, release);
            node.host().start();
        }
        await("a start", () -> targets.stream().allMatch(node -> node.machine() != null));
    }

    /** The running members take a snapshot, and keep no log before it. */
    void snapshot() {
        pass(1);
        running().forEach(node -> node.post(ActorKind.GROUP, ActorKind.MACHINE, new SnapshotsMessage.TakeNow()));
        pass(1);
    }

    /** Requires the leader to accept a command. */
    void ask(Command<?> command) {
        SimNode node = leader();
        SimCall call = calls.next(node, command, false, 10 * T.toNanos());
        node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
        await("an answer", () -> call.status != SimCall.Status.OPEN);
        assertThat(call.failure).isNull();
    }

    /** The node's answer from its own table, or why it refuses. */
    Object query(SimNode node, Query<?> query) {
        return EntityReads.answer(machine(node), node.machine().state(), query);
    }

    /** Requires the running members to reach equal states, with exactly the indices of their release. */
    void settle() {
        pass(10);
        for (SimNode node : running()) {
            assertThat(IndexChecks.whyUnsettled(node)).isNull();
            assertThat(States.contents(node.state(), any -> true))
                    .isEqualTo(States.contents(leader().state(), any -> true));
            checker.managed().compare(node);
        }
    }

    void pass(int seconds) {
        engine.runFor(seconds * FaultProfile.SECOND);
    }

    /** Looks often enough to stop between two entries. */
    void await(String what, BooleanSupplier holds) {
        for (long end = now() + 20 * T.toNanos(); now() < end && !holds.getAsBoolean(); ) {
            engine.runFor(100 * FaultProfile.MICRO);
        }
        assertThat(holds.getAsBoolean()).as(what).isTrue();
    }

    @Override
    public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
        if (withholdsReports && message.body() instanceof MachineRpc.SchemaReport) {
            withheld.add(() -> super.transmit(node, from, other, to, message));
        } else {
            super.transmit(node, from, other, to, message);
        }
    }

    @Override
    public StateMachine<?> machine(SimNode node) {
        return deployed.getOrDefault(node, group().machine());
    }

    @Override
    public Codec codec(SimNode node) {
        Codec own = super.codec(node);
        Class<?>[] types = {Codec.class};
        return !sharesCode
                ? own
                : (Codec) Proxy.newProxyInstance(
                        Codec.class.getClassLoader(),
                        types,
                        (proxy, method, arguments) ->
                                method.getName().equals("releaseDigest") ? "shared" : method.invoke(own, arguments));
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
        return NodeLimits.WIDE;
    }

    @Override
    public boolean mayFailToFold(SimNode node) {
        return false;
    }
}
