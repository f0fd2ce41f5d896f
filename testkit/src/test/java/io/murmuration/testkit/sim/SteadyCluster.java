package io.murmuration.testkit.sim;

import io.murmuration.actor.Wire;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Environment;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.scenario.Registers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Three simulated nodes without faults, on which each message and fsync takes a fixed time. It counts both. */
final class SteadyCluster implements Environment, SimObserver {
    static final long MILLI = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    /** As in a {@code MurmurationNode}. */
    private static final long TIMER_TICK = 20 * MILLI;

    long roundTrip;
    private final long fsync;
    /** The processor time that a node needs to receive a message from another. */
    long perMessage;
    /** A node that neither sends nor receives, or null. */
    SimNode cutOff;

    /** The messages between nodes by type, and the fsyncs. */
    final Map<String, Integer> counts = new TreeMap<>();

    final SimGroup group = SimGroup.of(List.of("n1", "n2", "n3"), Registers.machine(), TIMEOUT, List.of());
    private final List<SimNode> nodes = new ArrayList<>();

    private record Step(long at, long order, Runnable action) {}

    private final PriorityQueue<Step> steps =
            new PriorityQueue<>(Comparator.comparingLong(Step::at).thenComparingLong(Step::order));
    private final Map<SimCall, Consumer<SimCall>> open = new HashMap<>();
    private final long[] busyUntil = new long[3];
    private long now;
    private long order;

    /** Starts the nodes, and lets each send a command and a read. */
    SteadyCluster(long roundTrip, long fsync) {
        this(roundTrip, fsync, 0);
    }

    SteadyCluster(long roundTrip, long fsync, int commandBytes) {
        group.codec().weigh(commandBytes);
        this.roundTrip = roundTrip;
        this.fsync = fsync;
        SimRandom random = new SimRandom(1);
        for (int number = 0; number < 3; number++) {
            nodes.add(SimNode.alone(number, this, group, random.split()));
        }
        nodes.forEach(node -> node.host().start());
        run(3_000 * MILLI);
        nodes.forEach(node -> call(node, true, opened -> call(node, false, read -> {})));
        run(300 * MILLI);
    }

    SimNode leader() {
        return nodes.stream().filter(SimNode::leads).findFirst().orElseThrow();
    }

    List<SimNode> followers() {
        return nodes.stream().filter(node -> !node.leads()).toList();
    }

    /** Submits a command or a linearizable read. */
    void call(SimNode node, boolean command, Consumer<SimCall> ended) {
        Registers.Put put = command ? new Registers.Put("a", order) : null;
        SimCall call = new SimCall(++order, 0, node.name(), put, false, now, 10 * TIMEOUT.toNanos(), 0);
        open.put(call, ended);
        post(node, ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
    }

    void run(long nanos) {
        long end = now + nanos;
        while (!steps.isEmpty() && steps.peek().at() <= end) {
            Step step = steps.remove();
            now = Math.max(now, step.at());
            step.action().run();
        }
        now = end;
    }

    private void at(long time, Runnable action) {
        steps.add(new Step(time, order++, action));
    }

    private static void deliver(SimNode node, ActorKind to, Object message) {
        if (node.hears(to)) {
            node.receive(to, message);
        }
    }

    @Override
    public void ended(SimCall call) {
        if (call.status != SimCall.Status.OK) {
            throw new AssertionError(call + " failed: " + call.answer);
        }
        open.remove(call).accept(call);
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public void post(SimNode node, ActorKind from, ActorKind to, Object message) {
        at(now, () -> deliver(node, to, message));
    }

    @Override
    public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
        SimNode target = nodes.get(group.names().indexOf(other));
        if (node == cutOff || target == cutOff) {
            return;
        }
        counts.merge(message.body().getClass().getSimpleName(), 1, Integer::sum);
        at(now + roundTrip / 2, () -> {
            busyUntil[target.number()] = Math.max(now, busyUntil[target.number()]) + perMessage;
            at(busyUntil[target.number()], () -> deliver(target, to, message));
        });
    }

    @Override
    public void wake(SimNode node, ActorKind actor, long local) {
        at((node.clock().when(local, now) / TIMER_TICK + 1) * TIMER_TICK, () -> {
            if (node.hears(actor) && node.armed(actor, local)) {
                node.wake(actor);
            }
        });
    }

    @Override
    public void sync(SimNode node) {
        counts.merge("fsync", 1, Integer::sum);
        at(now + fsync, node.host()::synced);
    }

    @Override
    public void recover(SimNode node) {
        at(now, node::recovered);
    }

    @Override
    public void restartLater(SimNode node) {
        throw new AssertionError(node.name() + " has failed.");
    }

    @Override
    public void beforeEffect(SimNode node) {}

    @Override
    public void aside(SimNode node, String what, Runnable end) {
        at(now, end);
    }

    @Override
    public SimObserver observer() {
        return this;
    }
}
