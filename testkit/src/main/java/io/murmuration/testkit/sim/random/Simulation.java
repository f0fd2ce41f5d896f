package io.murmuration.testkit.sim.random;

import io.murmuration.actor.LogMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.check.ManagedTally;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Environment;
import io.murmuration.testkit.sim.node.Event;
import io.murmuration.testkit.sim.node.FaultProfile;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.NodeLimits;
import io.murmuration.testkit.sim.node.SimCall;
import io.murmuration.testkit.sim.node.SimGroup;
import io.murmuration.testkit.sim.node.SimHost;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimRandom;
import io.murmuration.testkit.sim.node.StalledActors;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the simulation of one seed. It owns the event queue, virtual time, the network, the disks and the fault
 * injectors. Two runs of a seed are identical, event by event, in every process and on every JDK. Not thread-safe.
 */
public final class Simulation {
    /** The time allowed for each recovery step after the last fault, in election timeouts. */
    static final int RECOVERY = 20;

    /** Chosen so that the seeds in the guide compare no states, which would change their runs. */
    private static final long COMPARISONS_SALT = 273;

    private final FaultProfile profile;
    private final GroupProfile groupProfile;
    private final LeadershipProfile leadership;
    private final List<RunningGroup> groups = new ArrayList<>();
    private final List<SimNode> replicas = new ArrayList<>();
    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final SimNetwork network;
    private final FaultInjector injector;
    private final StalledActors stalled;
    private final DiskLatency disks;
    private final StallInjector stalls;
    private final IdlePeriods idlePeriods;
    private final RollingUpgrades upgrades;
    private final TableProfile tables;
    private final Trace trace;
    private final SimRandom mailboxes;
    private final SimRandom drifts;
    private final SimRandom ends;
    private final SimRandom strays;
    private final SimRandom incidents;
    private final SimRandom comparisons;
    private final OutsideWorld world;
    private final SimRandom idling;
    private final ManagedTally tally = new ManagedTally();
    private final boolean managed;

    /** The leaders' requests to append ticks and completions, while they are held back. */
    private final List<Runnable> heldAppends = new ArrayList<>();

    private boolean holdsAppends;
    private boolean timersNeedRerun;
    private boolean incident;
    private final long[] localAt;
    private final long[] pausedUntil;
    private long now;
    private long order;
    private long steps;
    private boolean calm;

    /** @param wanted the number of groups, or 0 to choose it randomly */
    public Simulation(
            SimGroup named,
            int wanted,
            Set<Fault> allowed,
            int callers,
            SimApplication application,
            long seed,
            Trace trace) {
        SimRandom root = new SimRandom(seed);
        this.trace = trace;
        long timeout = named.electionTimeout().toNanos();
        SimRandom aside = new SimRandom(~seed + 2);
        this.leadership = new LeadershipProfile(allowed, named.names().size(), timeout, aside.split());
        this.profile =
                new FaultProfile(leadership.others(allowed), named.names().size(), timeout, root.split());
        this.groupProfile = new GroupProfile(wanted, timeout, profile.faults.isEmpty(), new SimRandom(~seed + 3));
        profile.faults.addAll(leadership.faults);
        SimRandom upgrading = new SimRandom(~seed + 5);
        profile.drawLater(leadership.others(allowed), upgrading);
        profile.drawMemory(leadership.others(allowed), new SimRandom(~seed + 7));
        profile.drawDistance(leadership.others(allowed), new SimRandom(~seed + 9));
        this.incidents = new SimRandom(~seed + 6);
        if (!profile.faults.isEmpty() || allowed.size() < Fault.values().length) {
            profile.drawIncident(leadership.others(allowed), groupProfile.count == 1, incidents);
        }
        this.comparisons = new SimRandom(~seed + COMPARISONS_SALT);
        profile.drawVerify(leadership.others(allowed), comparisons);
        this.tables = tables(named, allowed, seed);
        this.managed = application.managed();
        this.upgrades = new RollingUpgrades(this, named, managed, upgrading);
        this.idling = new SimRandom(~seed + 8);
        this.world = outsideWorld(named, application, allowed, idling.split());
        SimGroup first = named.foundedBy(profile.initialMembers(named.names().size(), new SimRandom(~seed)));
        int nodes = first.names().size();
        this.network =
                new SimNetwork(nodes, groupProfile.count, profile, root.split(), new SimRandom(seed ^ 0x57415953));
        this.mailboxes = root.split();
        this.drifts = root.split();
        this.stalled = new StalledActors(nodes * groupProfile.count, timeout / 5);
        this.disks = new DiskLatency(profile, stalled, nodes, drifts, aside.split());
        this.ends = root.split();
        this.injector = new FaultInjector(
                this, profile, root.split(), new NodeDownHints(this, allowed, new SimRandom(~seed + 4)));
        SimRandom operatorRandom = new SimRandom(~seed + 1);
        groups.add(new RunningGroup(
                this,
                0,
                groupProfile.count > 1 ? first.named(GroupProfile.name(0)) : first,
                new RunningGroup.Crowd(callers, tables.crowd(profile.crowd)),
                application,
                root.split(),
                operatorRandom));
        for (int number = 0; number < nodes; number++) {
            SimRandom own = root.split();
            groups.get(0).addReplica(new SimHost(number, own), own);
        }
        addNeighbours(first, callers, application);
        groups.forEach(group -> replicas.addAll(group.nodes()));
        this.stalls = new StallInjector(this, leadership, stalled, disks, aside.split());
        this.idlePeriods = new IdlePeriods(this, injector, groupProfile, groupProfile.split(), groupProfile.split());
        this.strays = groupProfile.split();
        this.localAt = new long[replicas.size() * ActorKind.COUNT * ActorKind.COUNT];
        this.pausedUntil = new long[nodes];
    }

    private void addNeighbours(SimGroup first, int callers, SimApplication application) {
        for (int place = 1; place < groupProfile.count; place++) {
            SimGroup neighbour = groupProfile.neighbour(place, first, profile);
            RunningGroup group = new RunningGroup(
                    this,
                    place,
                    neighbour,
                    groupProfile.crowd(callers),
                    application,
                    groupProfile.split(),
                    groupProfile.split());
            nodes().forEach(node -> group.addReplica(node.host(), groupProfile.split()));
            groups.add(group);
        }
    }

    private TableProfile tables(SimGroup group, Set<Fault> allowed, long seed) {
        if (group.hasEntities()) {
            profile.drawTableDamage(leadership.others(allowed), new SimRandom(~seed + 32));
        }
        return new TableProfile(Objects.requireNonNull(group.machine().initial()), seed);
    }

    private OutsideWorld outsideWorld(
            SimGroup group, SimApplication application, Set<Fault> allowed, SimRandom random) {
        if (group.releases().stream()
                .anyMatch(release -> !release.options().effects().isEmpty())) {
            profile.drawReceiver(leadership.others(allowed), random);
        }
        return new OutsideWorld(this, application.handlers(), random);
    }

    // ---- the run

    /** Injects faults for the given time, then ends them and checks that every group recovers. */
    public void run(long nanos) {
        for (SimNode node : nodes()) {
            node.clock().drift(profile.driftPpm == 0 ? 0 : drifts.between(-profile.driftPpm, profile.driftPpm), now);
            startLater(node, drifts.around(profile.timeout));
        }
        group().codec().weigh(profile.weight);
        group().codec().simulate(profile.has(Fault.UPGRADE), profile.has(Fault.MUTABLE_STATE));
        groups.get(0).clients().begin();
        injector.begin();
        groups.get(0).operators().begin();
        groups.subList(1, groups.size()).forEach(RunningGroup::begin);
        stalls.begin();
        idlePeriods.begin();
        upgrades.begin();
        if (profile.has(Fault.VERIFY)) {
            groups.forEach(group -> group.beginComparisons(comparisons.split()));
        }
        runUntil(nanos);
        RecoveryChecker.demand(this);
    }

    /** Runs an operator incident on the recovered group, if this run has one. */
    public void runIncident() {
        incident = true;
        world.beginIncident();
        OperatorIncident.run(this, incidents);
    }

    /** A fold has scheduled a timer or emitted an effect. */
    void acts() {
        timersNeedRerun = !managed && !incident;
    }

    /** Delays the entries that leaders append for timers and effects, so that the replicas of a busy group converge. */
    void holdAppends(boolean hold) {
        holdsAppends = hold;
        if (!hold) {
            heldAppends.forEach(Runnable::run);
            heldAppends.clear();
        }
    }

    void runUntil(long time) {
        while (!queue.isEmpty() && queue.peek().at() <= time) {
            Event event = queue.remove();
            try {
                step(event);
            } catch (Violation violation) {
                SimNode node = event.node();
                throw several() && node != null
                        ? ViolationReports.inGroup(node.group().name(), violation)
                        : violation;
            }
        }
        now = Math.max(now, time);
    }

    private void step(Event event) {
        now = Math.max(now, event.at());
        SimNode node = event.node();
        if (node != null && pausedUntil[node.number()] > now && !(event.message() instanceof Event.Deed)) {
            queue.add(event.postponed(pausedUntil[node.number()]));
            return;
        }
        if (node != null && event.to() != null && stalled.holds(node, event.to(), event.instance(), now)) {
            queue.add(event.keptFor(node.instanceOf(event.to()), now + stalled.rest(node, event.to(), now)));
            return;
        }
        steps++;
        try {
            if (event.message() instanceof Event.Deed deed) {
                if (!deed.what().isEmpty()) {
                    trace.add(steps, event);
                }
                deed.act().run();
            } else if (node != null) {
                deliver(event, node);
            }
        } catch (Environment.Crash crash) {
            kill(
                    Objects.requireNonNull(node, "Only nodes perform effects."),
                    "died between two effects",
                    ends.around(FaultProfile.SECOND));
        } catch (RuntimeException thrown) {
            ViolationReports.handle(node, thrown, this::trace);
        }
        if (timersNeedRerun) {
            throw new SimApplication.UsesTimers();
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

    // ---- for the nodes

    public long now() {
        return now;
    }

    void post(SimNode node, ActorKind from, ActorKind to, Object message) {
        if (holdsAppends && message instanceof LogMessage.Append) {
            long instance = node.instanceOf(to);
            heldAppends.add(() -> add(now, node, instance, from.word(), to, message));
            return;
        }
        int channel = (node.slot() * ActorKind.COUNT + from.slot()) * ActorKind.COUNT + to.slot();
        long at = now + mailboxes.nextLong(calm ? 20 * FaultProfile.MICRO : profile.step);
        if (!calm && mailboxes.chance(profile.late)) {
            at += mailboxes.around(20 * FaultProfile.MILLI);
        }
        localAt[channel] = Math.max(localAt[channel], at);
        add(localAt[channel], node, node.instanceOf(to), from.word(), to, message);
    }

    void postLater(SimNode node, ActorKind to, long nanos, Object message) {
        add(now + nanos, node, node.instanceOf(to), null, to, message);
    }

    void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
        SimNode receiver = groups.get(node.place()).node(other);
        String sender = (from == ActorKind.HEARTBEATS ? node.name() : node.label()) + "/" + from.word();
        long at = network.arrival(node, from, receiver, to, now);
        if (at == SimNetwork.LOST) {
            return;
        }
        add(at, receiver, Event.ANY_INSTANCE, sender, to, message);
        long again = network.secondArrival(at);
        // Pekko delivers at most once. Only that allows a refused proposal to be reported as not applied.
        boolean doubles = !(ClientRpc.Relayed.unwrap(message.body()) instanceof ClientRpc.Propose);
        if (again != SimNetwork.LOST && doubles) {
            add(again, receiver, Event.ANY_INSTANCE, sender, to, message);
        }
        if (!calm && message.group() != null && strays.chance(groupProfile.stray)) {
            SimNode neighbour = strays.pick(groups).node(other);
            if (neighbour != receiver && to != ActorKind.GROUP) {
                add(at, neighbour, Event.ANY_INSTANCE, sender, to, message);
            }
        }
    }

    void wake(SimNode node, ActorKind actor, long local) {
        long due = node.clock().when(local, now);
        long at = (due + groupProfile.tick - 1) / groupProfile.tick * groupProfile.tick
                + mailboxes.nextLong(several() ? 5 * FaultProfile.MICRO : 100 * FaultProfile.MICRO);
        add(at, node, node.instanceOf(actor), null, actor, new Event.Ring(local));
    }

    void sync(SimNode node) {
        long lasting = disks.sync(node, now, calm);
        boolean fails = disks.fails(calm);
        later(node, ActorKind.CALLER, lasting, fails ? " fails to sync" : " has synced", () -> {
            if (fails && !calm) {
                kill(node, "a failed sync", ends.around(FaultProfile.SECOND));
            } else {
                node.host().synced();
            }
        });
    }

    void recover(SimNode node) {
        later(node, ActorKind.STORE, disks.recovery(), " has read its journal", () -> {
            if (node.disk().full()) {
                // Recovery ends with an fsync of the records read, which needs space.
                recover(node);
            } else {
                node.recovered();
            }
        });
    }

    void restartLater(SimNode node) {
        later(node, ActorKind.STORE, 200 * FaultProfile.MILLI, " restarts its replica", node::begin);
    }

    void beforeEffect(SimNode node) {
        if (!calm && ends.chance(profile.crashBetweenEffects)) {
            throw new Environment.Crash();
        }
    }

    void aside(SimNode node, String what, Runnable end) {
        later(node, ActorKind.CALLER, disks.aside(node, now, calm), " " + what, end);
    }

    NodeLimits limits() {
        return profile.limits;
    }

    private void add(
            long at,
            @Nullable SimNode node,
            long instance,
            @Nullable String from,
            @Nullable ActorKind to,
            Object message) {
        queue.add(new Event(at, order++, node, instance, from, to, message));
    }

    /** Schedules an action that belongs to no node. */
    void later(long nanos, String what, Runnable act) {
        add(now + nanos, null, Event.ANY_INSTANCE, null, null, new Event.Deed(what, act));
    }

    /** Schedules an action for the current instance of a node's actor or process. A restart cancels it. */
    void later(SimNode node, ActorKind actor, long nanos, String what, Runnable act) {
        long meant = node.instanceOf(actor);
        add(now + nanos, node, meant, null, null, new Event.Deed(node.label() + what, () -> {
            if (node.up() && node.instanceOf(actor) == meant) {
                act.run();
            }
        }));
    }

    // ---- node faults

    void kill(SimNode node, String why, long down) {
        if (!node.up()) {
            return;
        }
        int unsynced = node.host().unsynced();
        int kept = (int) ends.between(0, unsynced);
        trace(node.name() + " dies: " + why + ", " + kept + " of " + unsynced + " unsynced records are kept");
        node.host().crash(kept);
        injector.died(node);
        startLater(node, down);
    }

    private void startLater(SimNode node, long down) {
        later(down, node.name() + " starts", () -> {
            if (!node.up()) {
                pausedUntil[node.number()] = 0;
                node.host().start();
            }
        });
    }

    void pause(SimNode node, long lasting) {
        trace(node.name() + " pauses for " + lasting / FaultProfile.MILLI + " ms");
        pausedUntil[node.number()] = Math.max(pausedUntil[node.number()], now + lasting);
    }

    /** Ends the faults: heals the network and starts the nodes that are down. Pauses run out by themselves. */
    void calm() {
        trace("faults end");
        calm = true;
        injector.calm();
        groups.forEach(RunningGroup::calm);
        network.calm();
        stalls.calm();
        idlePeriods.calm();
        upgrades.calm();
        tables.calm();
        world.calm();
        replicas.forEach(replica -> replica.disk().full(false));
        nodes().stream().filter(node -> !node.up()).forEach(node -> node.host().start());
    }

    /** Returns the time by which all events that were delayed by a partition, pause or stall have arrived. */
    long settled() {
        long paused = Arrays.stream(pausedUntil).max().orElse(0);
        return Math.max(paused, Math.max(network.lastArrival(), stalled.last()));
    }

    // ---- accessors

    /** Returns the first group. */
    SimGroup group() {
        return groups.get(0).group();
    }

    public List<RunningGroup> groups() {
        return groups;
    }

    boolean several() {
        return groupProfile.count > 1;
    }

    public FaultProfile profile() {
        return profile;
    }

    /** Returns the replicas of the first group, one per host. */
    List<SimNode> nodes() {
        return groups.get(0).nodes();
    }

    /** The replicas of all groups. */
    List<SimNode> replicas() {
        return replicas;
    }

    LeadershipProfile leadership() {
        return leadership;
    }

    public DiskLatency disks() {
        return disks;
    }

    StalledActors stalled() {
        return stalled;
    }

    StallInjector stalls() {
        return stalls;
    }

    IdlePeriods idlePeriods() {
        return idlePeriods;
    }

    RollingUpgrades upgrades() {
        return upgrades;
    }

    TableProfile tables() {
        return tables;
    }

    OutsideWorld world() {
        return world;
    }

    SimRandom idling() {
        return idling;
    }

    public ManagedTally tally() {
        return tally;
    }

    /** Whether the application uses timers, effects, keys or another feature of the latest level. */
    boolean managed() {
        return managed;
    }

    SimNetwork network() {
        return network;
    }

    /** Returns the number of faults injected, excluding lost and delayed messages. */
    public long faults() {
        return injector.count() + idlePeriods.stopped() + stalls.count();
    }

    public long steps() {
        return steps;
    }

    void trace(String what) {
        trace.add(steps, now, what);
    }
}
