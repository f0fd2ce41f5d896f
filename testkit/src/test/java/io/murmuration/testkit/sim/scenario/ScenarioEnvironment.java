package io.murmuration.testkit.sim.scenario;

import io.murmuration.actor.LogMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.election.Role;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.time.LocalTimeoutException;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.check.InvariantChecker;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Environment;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import io.murmuration.testkit.sim.profile.NodeLimits;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.scenario.ScenarioMailboxes.Local;
import io.murmuration.testkit.sim.scenario.ScenarioMailboxes.Path;
import io.murmuration.testkit.sim.scenario.ScenarioNetwork.Envelope;
import io.murmuration.testkit.sim.scenario.ScenarioTimers.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Provides an environment that only a script advances. Messages between nodes stay pending until the script delivers or
 * drops them, and time does not pass by itself. Messages within a node and fsyncs complete immediately unless the
 * script holds them. A script always has the same result. Not thread-safe.
 */
public final class ScenarioEnvironment implements Environment {
    /** The election timeout T of every scenario. */
    static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

    private static final long SEED = 1;
    private static final int ROUNDS_MAX = 10_000;
    private static final int STEPS_MAX = 100_000;

    private final SimGroup group;
    private final ScenarioCalls calls = new ScenarioCalls();
    private final ScenarioTranscript transcript;
    private final ScenarioFormatter formatter;
    private final ScenarioObserver observer;
    private final ScenarioNetwork network = new ScenarioNetwork();
    private final List<SimNode> nodes = new ArrayList<>();
    private final List<ScenarioMailboxes> locals = new ArrayList<>();
    private final ScenarioTimers timers = new ScenarioTimers();
    private final ScenarioMessageLog messageLog;

    /** By sender and receiver. A leader's lineage arrives with its messages, so that scripts need not count it. */
    private final Map<List<SimNode>, Wire> lineages = new HashMap<>();

    private NodeLimits limits = NodeLimits.WIDE;
    private long fences;
    private long now;

    ScenarioEnvironment(List<String> names, int initialMembers, ScenarioTranscript transcript) {
        this.group = SimGroup.of(names, Registers.machine(), ELECTION_TIMEOUT, List.of())
                .foundedBy(initialMembers);
        this.transcript = transcript;
        this.formatter = new ScenarioFormatter(group.codec());
        this.messageLog = new ScenarioMessageLog(transcript, formatter);
        this.observer = new ScenarioObserver(
                new InvariantChecker(
                        group, QuiescenceChecker.undisturbed(group.names().size()), calls, call -> {}),
                transcript,
                formatter);
        SimRandom root = new SimRandom(SEED);
        for (int number = 0; number < names.size(); number++) {
            nodes.add(SimNode.alone(number, this, group, root.split()));
            locals.add(new ScenarioMailboxes());
        }
    }

    // ---- for the nodes

    @Override
    public long now() {
        return now;
    }

    @Override
    public void post(SimNode node, ActorKind from, ActorKind to, Object message) {
        if (message instanceof LogMessage.Fence) {
            fences++;
        }
        Path path = new Path(from, to);
        ScenarioMailboxes inside = locals(node);
        if (inside.holds(path)) {
            transcript.event(node.name(), to.word(), "has a held message from " + from.word() + ": " + local(message));
        }
        inside.add(new Local(path, node.instanceOf(to), message));
    }

    @Override
    public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
        Envelope envelope = new Envelope(node, node(other), to, message);
        if (message.body() instanceof LogRpc.TypesKnown || message.body() instanceof LogRpc.ConfirmLevel) {
            // All nodes run one release, so an announcement changes nothing.
            return;
        }
        if (message.body() instanceof LogRpc.LineageIs) {
            lineages.put(List.of(node, node(other)), message);
        } else if (network.isCut(node.name(), other)) {
            messageLog.record(envelope, false);
        } else {
            network.add(envelope);
        }
    }

    @Override
    public void wake(SimNode node, ActorKind actor, long local) {
        timers.add(new Timer(node, actor, node.instanceOf(actor), local, null));
    }

    @Override
    public void postLater(SimNode node, ActorKind to, long nanos, Object message) {
        timers.add(new Timer(node, to, node.instanceOf(to), node.nanos() + nanos, message));
    }

    @Override
    public void sync(SimNode node) {
        locals(node).sync();
    }

    @Override
    public void recover(SimNode node) {
        enqueueAction(node, () -> {
            observer.reading(true);
            node.recovered();
            observer.reading(false);
        });
    }

    @Override
    public void restartLater(SimNode node) {
        enqueueAction(node, node::begin);
    }

    @Override
    public void aside(SimNode node, String what, Runnable end) {
        Path path = new Path(ActorKind.SNAPSHOTS, ActorKind.STORE);
        locals(node)
                .add(new Local(
                        path, node.instanceOf(ActorKind.GATEWAY), new ScenarioMailboxes.BackgroundTask(what, end)));
    }

    @Override
    public void beforeEffect(SimNode node) {
        // Scripts crash nodes only between messages. Holding an actor's messages simulates a crash between effects.
    }

    @Override
    public boolean deletes(SimNode node) {
        return locals(node).autoDelete();
    }

    @Override
    public NodeLimits limits() {
        return limits;
    }

    @Override
    public SimObserver observer() {
        return observer;
    }

    private void enqueueAction(SimNode node, Runnable act) {
        locals(node).add(new Local(new Path(ActorKind.STORE, ActorKind.STORE), node.instanceOf(ActorKind.STORE), act));
    }

    // ---- inside a node

    /** Runs an action on a node, and then all of its consequences within that node. */
    public void act(SimNode node, Runnable act) {
        step(node, act);
        settle(node);
    }

    private void step(SimNode node, Runnable act) {
        Set<Long> held = Set.copyOf(node.disk().snapshots().keySet());
        try {
            act.run();
            messageLog.recordSnapshots(node, held);
        } catch (RuntimeException thrown) {
            if (!(thrown instanceof LocalTimeoutException)) {
                throw new Violation("CORE", String.valueOf(thrown.getMessage()), thrown);
            }
            transcript.event(node.name(), ActorKind.GROUP.word(), "stops its replica: " + thrown.getMessage());
            node.stopReplica(String.valueOf(thrown.getMessage()));
        }
        observer.stepped(node);
    }

    void settle(SimNode node) {
        ScenarioMailboxes inside = locals(node);
        for (int steps = 0; steps < STEPS_MAX; steps++) {
            Local next = inside.next();
            if (next != null) {
                receive(node, next);
            } else if (!inside.autoFlush() || !inside.takeSync()) {
                return;
            } else {
                synced(node);
            }
        }
        throw new IllegalStateException(node.name() + " does not stop processing messages.");
    }

    private void receive(SimNode node, Local local) {
        if (local.message() instanceof ScenarioMailboxes.BackgroundTask task) {
            step(node, task.end());
            return;
        }
        ActorKind to = local.path().to();
        if (local.instance() != node.instanceOf(to)) {
            return;
        }
        if (local.message() instanceof Runnable action) {
            step(node, action);
        } else if (node.hears(to)) {
            messageLog.record(node, to, local.message());
            step(node, () -> node.receive(to, local.message()));
        }
    }

    /** Delivers one message of a path within the node, and its consequences. Returns false if none is pending. */
    boolean deliverOne(SimNode node, Path path) {
        Local local = locals(node).next(path);
        if (local == null) {
            return false;
        }
        transcript.event(
                node.name(), path.to().word(), "receives from " + path.from().word() + ": " + local(local.message()));
        receive(node, local);
        settle(node);
        return true;
    }

    private String local(Object message) {
        return message instanceof Wire wire ? formatter.of(wire.body()) : ScenarioMessageLog.inside(message);
    }

    /** Completes one fsync, which covers the writes made before it began. Returns false if none is pending. */
    boolean flush(SimNode node) {
        if (!locals(node).takeSync()) {
            return false;
        }
        synced(node);
        settle(node);
        return true;
    }

    private void synced(SimNode node) {
        int before = node.disk().deleted();
        step(node, node.host()::synced);
        int deleted = node.disk().deleted() - before;
        if (deleted > 0) {
            transcript.event(node.name(), ActorKind.STORE.word(), "deletes " + deleted + " obsolete records");
        }
    }

    void crash(SimNode node, int kept) {
        node.host().crash(kept);
        locals(node).clear();
        timers.forget(node);
    }

    void wipe(SimNode node) {
        node.disk().wipe();
        node.lose();
        observer.wiped(node);
    }

    // ---- between nodes

    void deliver(Envelope envelope, boolean keep) {
        if (!keep) {
            network.take(envelope);
        }
        boolean listening = envelope.to().hears(envelope.actor());
        messageLog.record(envelope, listening);
        if (listening) {
            deliverLineage(envelope);
            act(envelope.to(), () -> envelope.to().receive(envelope.actor(), envelope.message()));
        }
    }

    private void deliverLineage(Envelope envelope) {
        Wire lineage = lineages.get(List.of(envelope.from(), envelope.to()));
        ReplicatedLog log = envelope.to().log();
        if (lineage != null
                && log != null
                && envelope.message().body() instanceof LogRpc.FromLeader message
                && message.term() == ((LogRpc) lineage.body()).term()
                && message.term() >= log.fence()) {
            act(envelope.to(), () -> envelope.to().receive(ActorKind.LOG, lineage));
        }
    }

    void drop(Envelope envelope) {
        network.take(envelope);
        messageLog.record(envelope, false);
    }

    /** Delivers the matching messages that are not held, and those that follow from them, until none is left. */
    void stabilize(Predicate<Envelope> selected) {
        for (int rounds = 0; rounds < ROUNDS_MAX; rounds++) {
            List<Envelope> pending = network.pending(selected, false);
            if (pending.isEmpty()) {
                return;
            }
            transcript.newRound();
            pending.forEach(envelope -> deliver(envelope, false));
        }
        throw new IllegalStateException("The nodes do not stop sending messages.");
    }

    // ---- time

    /** Advances only these nodes' clocks and fires their timers when due. Delivers no messages between nodes. */
    void tick(List<SimNode> selected, long nanos) {
        for (SimNode node : selected) {
            long end = node.nanos() + nanos;
            Timer next = timers.next(node, end);
            while (next != null) {
                fire(next);
                next = timers.next(node, end);
            }
            node.clock().advance(end - node.nanos());
        }
    }

    /** Advances time for all nodes, and immediately delivers every message that is neither cut nor held. */
    void run(long nanos) {
        long begin = now;
        stabilize(envelope -> true);
        Timer next = timers.next(begin + nanos, now);
        while (next != null) {
            now = Math.max(now, ScenarioTimers.due(next, now));
            transcript.at(now - begin);
            fire(next);
            stabilize(envelope -> true);
            next = timers.next(begin + nanos, now);
        }
        now = begin + nanos;
    }

    /**
     * Advances only this node's clock until its Election campaigns.
     *
     * @return whether it campaigned within 2 T
     */
    boolean campaign(SimNode node) {
        long before = fences;
        long end = node.nanos() + 2 * ELECTION_TIMEOUT.toNanos();
        Timer next = timers.next(node, end);
        while (next != null) {
            fire(next);
            if (fences > before) {
                return true;
            }
            next = timers.next(node, end);
        }
        return false;
    }

    private void fire(Timer timer) {
        timers.take(timer);
        SimNode node = timer.node();
        node.clock().advance(Math.max(0, timer.local() - node.nanos()));
        transcript.newRound();
        Object message = timer.message();
        if (message == null) {
            act(node, () -> node.wake(timer.actor()));
        } else {
            act(node, () -> post(node, timer.actor(), timer.actor(), message));
        }
    }

    // ---- for the commands

    List<SimNode> nodes() {
        return nodes;
    }

    SimNode node(String name) {
        int number = group.names().indexOf(name);
        if (number < 0) {
            throw new IllegalArgumentException(
                    "There is no node " + name + "; the nodes are " + String.join(", ", group.names()) + ".");
        }
        return nodes.get(number);
    }

    ScenarioMailboxes locals(SimNode node) {
        return locals.get(node.number());
    }

    ScenarioNetwork network() {
        return network;
    }

    ScenarioCalls calls() {
        return calls;
    }

    ScenarioFormatter formatter() {
        return formatter;
    }

    ScenarioMessageLog messageLog() {
        return messageLog;
    }

    /** Sets the limits for replicas that start from now on. */
    void limits(NodeLimits next) {
        limits = next;
    }

    /** Whether the node's Election is leader. False if the node is down. */
    static boolean leads(SimNode node) {
        var election = node.election();
        return election != null && election.view(node.nanos()).role() == Role.LEADER;
    }
}
