package io.murmuration.testkit.sim.engine;

import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Environment;
import io.murmuration.testkit.sim.node.Event;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimHost;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.StalledActors;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the events of one seed in virtual time, and owns the network and the disks. Independent groups and sharded
 * services are workloads on it. Two runs of a seed are identical, event by event, in every process and on every JDK.
 * Not thread-safe.
 */
public final class SimEngine {
    private final long seed;
    private final FaultProfile profile;
    private final Layout layout;
    private final Trace trace;
    private final BiConsumer<SimNode, String> killer;
    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final Map<String, SimRandom> streams = new HashMap<>();
    private final SimNetwork network;
    private final StalledActors stalled;
    private final DiskLatency disks;
    private final long[] pausedUntil;
    private @Nullable Runnable rethrow;
    private @Nullable SimNode stepping;
    private long now;
    private long order;
    private long steps;
    private boolean calm;

    /**
     * The shape of a cluster.
     *
     * @param tickNanos timers that are due in the same tick fire together, so that their heartbeats are batched
     */
    public record Layout(int hosts, int groups, long tickNanos) {}

    /** @param killer ends the process of a replica for a reason, and arranges its restart */
    public SimEngine(long seed, FaultProfile profile, Layout layout, Trace trace, BiConsumer<SimNode, String> killer) {
        this.seed = seed;
        this.profile = profile;
        this.layout = layout;
        this.trace = trace;
        this.killer = killer;
        this.network = new SimNetwork(layout.hosts(), layout.groups(), profile, random("network"), random("routes"));
        this.stalled = new StalledActors(layout.hosts() * layout.groups(), profile.timeout / 5);
        this.disks = new DiskLatency(profile, stalled, layout.hosts(), random("disks"), random("slow disks"));
        this.pausedUntil = new long[layout.hosts()];
    }

    /** Returns the run's one stream of this name. */
    public SimRandom random(String name) {
        return streams.computeIfAbsent(name, first -> SimRandom.named(seed, name));
    }

    /** Creates the hosts, each with a replica of every group. */
    public void addHosts(List<? extends EngineGroup> groups) {
        for (int number = 0; number < layout.hosts(); number++) {
            SimHost host = new SimHost(number, random("clocks"));
            groups.forEach(group -> group.addReplica(host));
        }
    }

    public void runUntil(long time) {
        runUntil(time, () -> false);
    }

    /** Returns earlier, between two steps, once the condition holds. */
    public void runUntil(long time, BooleanSupplier done) {
        while (!done.getAsBoolean()) {
            if (queue.isEmpty() || queue.element().at() > time) {
                now = Math.max(now, time);
                return;
            }
            Event event = queue.remove();
            try {
                step(event);
            } catch (Violation violation) {
                SimNode node = event.node();
                throw layout.groups() > 1 && node != null
                        ? ViolationReports.inGroup(node.group().name(), violation)
                        : violation;
            }
        }
    }

    public void runFor(long nanos) {
        runUntil(now + nanos);
    }

    private void step(Event event) {
        now = Math.max(now, event.at());
        SimNode node = event.node();
        if (node != null && pausedUntil[node.number()] > now) {
            queue.add(event.postponed(pausedUntil[node.number()]));
            return;
        }
        if (node != null && event.to() != null && stalled.holds(node, event.to(), event.instance(), now)) {
            queue.add(event.keptFor(node.instanceOf(event.to()), now + stalled.rest(node, event.to(), now)));
            return;
        }
        steps++;
        stepping = node;
        try {
            if (event.message() instanceof Event.ScheduledAction action) {
                if (!action.what().isEmpty()) {
                    trace.add(steps, event);
                }
                action.act().run();
            } else if (node != null) {
                deliver(event, node);
            }
        } catch (Environment.Crash crash) {
            kill(Objects.requireNonNull(node, "Only nodes perform effects."), "died between two effects");
        } catch (RuntimeException thrown) {
            ViolationReports.handle(node, thrown, this::trace);
        }
        if (rethrow != null) {
            rethrow.run();
        }
        if (node != null) {
            node.environment().observer().stepped(node);
        }
    }

    private void deliver(Event event, SimNode node) {
        ActorKind to = Objects.requireNonNull(event.to());
        boolean meant = event.instance() == Event.ANY_INSTANCE || event.instance() == node.instanceOf(to);
        if (!meant || !node.hears(to)) {
            if (event.message() instanceof Message.Asked asked) {
                node.end(asked.call(), SimCall.Status.UNKNOWN, 0, "the process died before it received the call");
            }
            return;
        }
        trace.add(steps, event);
        if (event.message() instanceof Event.Ring ring) {
            if (node.armed(to, ring.local())) {
                node.wake(to);
            }
        } else {
            node.receive(to, event.message());
        }
    }

    /** Runs a check inside a fold or a stage's callback, which would swallow its failure, and fails the step. */
    public void checked(Runnable check) {
        try {
            check.run();
        } catch (RuntimeException | AssertionError thrown) {
            if (rethrow == null) {
                rethrow = () -> {
                    throw thrown;
                };
            }
        }
    }

    void add(
            long at,
            @Nullable SimNode node,
            long instance,
            @Nullable String from,
            @Nullable ActorKind to,
            Object message) {
        queue.add(new Event(at, order++, node, instance, from, to, message));
    }

    /** Schedules an action that belongs to no node. */
    public void later(long nanos, String what, Runnable act) {
        add(now + nanos, null, Event.ANY_INSTANCE, null, null, new Event.ScheduledAction(what, act));
    }

    /** Schedules an action for the current instance of a node's actor or process. A restart cancels it. */
    public void later(SimNode node, ActorKind actor, long nanos, String what, Runnable act) {
        long meant = node.instanceOf(actor);
        add(
                now + nanos,
                node,
                meant,
                null,
                null,
                new Event.ScheduledAction(what.isEmpty() ? "" : node.label() + what, () -> {
                    if (node.up() && node.instanceOf(actor) == meant) {
                        act.run();
                    }
                }));
    }

    public void pause(SimNode node, long lasting) {
        trace(node.name() + " pauses for " + lasting / FaultProfile.MILLI + " ms");
        pausedUntil[node.number()] = Math.max(pausedUntil[node.number()], now + lasting);
    }

    /** Returns the time by which all events that were delayed by a partition, pause or stall have arrived. */
    public long settled() {
        long paused = Arrays.stream(pausedUntil).max().orElse(0);
        return Math.max(paused, Math.max(network.lastArrival(), stalled.last()));
    }

    public long now() {
        return now;
    }

    public DiskLatency disks() {
        return disks;
    }

    public StalledActors stalled() {
        return stalled;
    }

    public SimNetwork network() {
        return network;
    }

    /** The replica whose event is being handled. */
    public SimNode stepping() {
        return Objects.requireNonNull(stepping, "This step belongs to no node.");
    }

    public long steps() {
        return steps;
    }

    public void trace(String what) {
        trace.add(steps, now, what);
    }

    /** Ends the pause of a host whose process is replaced. */
    public void resume(SimNode node) {
        pausedUntil[node.number()] = 0;
    }

    void kill(SimNode node, String why) {
        killer.accept(node, why);
    }

    /** Ends the faults of messages, disks and effects. Pauses and stalls run out by themselves. */
    public void calm() {
        trace("faults end");
        calm = true;
        network.calm();
    }

    /** Prepares a run. The faults of disks, mailboxes and effects begin afterwards. */
    public void withoutFaults(Runnable preparation) {
        boolean before = calm;
        calm = true;
        preparation.run();
        calm = before;
    }

    public boolean isCalm() {
        return calm;
    }

    public FaultProfile profile() {
        return profile;
    }

    Layout layout() {
        return layout;
    }

    /** Adds the seed, the settings of the run, its faults and its last events to a violation. */
    public Violation report(Violation violation, String settings) {
        return ViolationReports.report(violation, seed, settings, steps, now, profile.faults, trace);
    }
}
