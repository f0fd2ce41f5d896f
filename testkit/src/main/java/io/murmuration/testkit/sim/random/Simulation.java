package io.murmuration.testkit.sim.random;

import io.murmuration.actor.LogMessage;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.Workload;
import io.murmuration.testkit.sim.availability.Deployment;
import io.murmuration.testkit.sim.availability.SteadyRun;
import io.murmuration.testkit.sim.check.ManagedTally;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.engine.SimHolds;
import io.murmuration.testkit.sim.feed.SimProjections;
import io.murmuration.testkit.sim.model.OlderWorkload;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.older.OlderGroup;
import io.murmuration.testkit.sim.older.OlderShape;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.profile.SteadyLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs one seed of independent groups on a {@link SimEngine}, and owns their fault injectors. Not thread-safe. */
public final class Simulation implements Deployment {
    /** The time allowed for each recovery step after the last fault, in election timeouts. */
    static final int RECOVERY = 20;

    /** How often a member stays down after the older release has stopped. */
    private static final double ABSENT_CHANCE = 0.3;

    private final SimEngine engine;
    private final @Nullable SteadyRun steady;
    private final FaultProfile profile;
    private final GroupProfile groupProfile;
    private final LeadershipProfile leadership;
    private final List<RunningGroup> groups = new ArrayList<>();
    private final List<SimNode> replicas = new ArrayList<>();
    private final FaultInjector injector;
    private final StallInjector stalls;
    private final FillingVolumes volumes;
    private final IdlePeriods idlePeriods;
    private final RollingUpgrades upgrades;
    private final TableProfile tables;
    private final EffectReceivers receivers;
    private final SimProjections projections;
    private final SimHolds holds;

    /** Null unless the run starts from the data of an older release. */
    private final @Nullable OlderGroup older;

    private final ManagedTally tally = new ManagedTally();

    /** The leaders' requests to append ticks and completions, while they are held back. */
    private final List<Runnable> heldAppends = new ArrayList<>();

    private boolean holdsAppends;
    private boolean incident;

    /** @param wanted the number of groups, or 0 to choose it randomly */
    public Simulation(
            SimGroup named,
            int wanted,
            Set<Fault> faults,
            int callers,
            SimApplication application,
            long seed,
            Trace trace) {
        long timeout = named.electionTimeout().toNanos();
        int nodes = named.names().size();
        SteadyLoad load = SteadyLoad.draw(faults, nodes, timeout, seed);
        Set<Fault> allowed = load == null ? faults : load.variants();
        this.leadership = new LeadershipProfile(allowed, nodes, timeout, SimRandom.named(seed, "leadership"));
        this.profile = new FaultProfile(leadership.others(allowed), nodes, timeout, seed, load);
        this.groupProfile = new GroupProfile(
                wanted, timeout, profile.faults.isEmpty() || load != null, SimRandom.named(seed, "groups"));
        profile.faults.addAll(leadership.faults);
        profile.drawForGroups(named, groupProfile.count == 1);
        profile.drawHolds();
        this.engine = new SimEngine(
                seed, profile, new SimEngine.Layout(nodes, groupProfile.count, groupProfile.tick), trace, this::kill);
        this.steady = SteadyRun.of(engine, this, nodes);
        this.tables =
                new TableProfile(Objects.requireNonNull(named.machine().initial()), seed, profile.has(Fault.DISTANCE));

        this.upgrades = new RollingUpgrades(this, named, engine.random("upgrades"));
        this.receivers = new EffectReceivers(this, application.handlers(), engine.random("receivers"));
        this.injector = new FaultInjector(
                this, profile, engine.random("faults"), new NodeDownHints(this, allowed, engine.random("hints")));
        addGroups(named.foundedBy(profile.initialMembers(nodes, engine.random("members"))), callers, application);
        this.projections = new SimProjections(
                engine, groups.subList(0, 1), node -> node.serves() ? node.api() : null, () -> incident);
        this.holds =
                new SimHolds(engine, groups.subList(0, 1), node -> node.serves() ? node.api() : null, () -> incident);
        this.volumes = new FillingVolumes(this);
        this.stalls = new StallInjector(this, leadership, engine.stalled(), engine.disks(), engine.random("stalls"));
        this.idlePeriods = new IdlePeriods(
                this, injector, groupProfile, engine.random("group stops"), engine.random("idle periods"));
        this.older = drawOlderGroup(application.workload());
    }

    private @Nullable OlderGroup drawOlderGroup(Workload workload) {
        if (!(workload instanceof OlderWorkload source)
                || several()
                || group().initialMembers().size() < 3) {
            return null;
        }
        profile.drawOlderRelease();
        SimRandom random = engine.random("older release");
        return profile.has(Fault.OLDER_RELEASE)
                ? new OlderGroup(
                        engine,
                        groups.getFirst(),
                        OlderShape.draw(source.lowestLevel(), random),
                        number -> source.stored().next(random, number))
                : null;
    }

    private void addGroups(SimGroup first, int callers, SimApplication application) {
        RunningGroup.Crowd crowd = new RunningGroup.Crowd(callers, tables.crowd(profile.crowd));
        groups.add(
                new RunningGroup(this, 0, several() ? first.named(GroupProfile.name(0)) : first, crowd, application));
        for (int place = 1; place < groupProfile.count; place++) {
            SimGroup neighbour = groupProfile.neighbour(place, first, profile);
            groups.add(new RunningGroup(this, place, neighbour, groupProfile.crowd(callers), application));
        }
        engine.addHosts(groups);
        groups.forEach(group -> replicas.addAll(group.nodes()));
    }

    // ---- the run

    /** Injects faults for the given time, then ends them and checks that every group recovers. */
    public void run(long nanos) {
        startNodes();
        group().codec().weigh(profile.weight);
        if (profile.has(Fault.MUTABLE_STATE)) {
            group().codec().pauseForSnapshots();
        }
        groups.get(0).clients().begin();
        injector.begin();
        groups.get(0).operators().begin();
        groups.subList(1, groups.size()).forEach(RunningGroup::begin);
        stalls.begin();
        volumes.begin();
        idlePeriods.begin();
        upgrades.begin();
        projections.begin();
        holds.begin();
        if (profile.has(Fault.PURGE) && steady == null) {
            groups.forEach(group -> group.beginPurges(engine.random("purges")));
        }
        if (profile.has(Fault.OVERLOAD)) {
            OverloadPeriod.schedule(groups.get(0), nanos, engine.random("overload"));
        }
        if (profile.has(Fault.VERIFY)) {
            groups.forEach(group -> group.beginComparisons(engine.random("comparisons")));
        }
        if (steady != null) {
            steady.runUntil(nanos);
        }
        engine.runUntil(nanos);
        RecoveryChecker.demand(this);
        if (older != null) {
            older.requireApplied();
        }
    }

    private void startNodes() {
        SimNode absent = null;
        if (older != null) {
            groups.getFirst().clients().history().addAll(older.calls());
            older.install();
            SimRandom random = engine.random("older release");
            absent = random.chance(ABSENT_CHANCE) ? random.pick(nodes()) : null;
        }
        SimRandom drifts = engine.random("starts");
        for (SimNode node : nodes()) {
            node.clock()
                    .drift(
                            profile.driftPpm == 0 ? 0 : drifts.between(-profile.driftPpm, profile.driftPpm),
                            engine.now());
            if (node != absent) {
                startLater(node, drifts.around(profile.timeout));
            }
        }
    }

    /** Runs an operator incident on the recovered group, if this run has one. */
    public void runIncident() {
        incident = true;
        receivers.beginIncident();
        OperatorIncident.run(this, engine.random("incident"));
    }

    /** Delays the entries that leaders append for timers and effects, so that the replicas of a busy group converge. */
    void holdAppends(boolean hold) {
        holdsAppends = hold;
        if (!hold) {
            heldAppends.forEach(Runnable::run);
            heldAppends.clear();
        }
    }

    /** Returns whether the message is an append that is held back. */
    boolean holdsBack(SimNode node, Object message) {
        if (!holdsAppends || !(message instanceof LogMessage.Append)) {
            return false;
        }
        long instance = node.instanceOf(ActorKind.LOG);
        heldAppends.add(() -> {
            if (node.instanceOf(ActorKind.LOG) == instance) {
                node.post(ActorKind.MACHINE, ActorKind.LOG, message);
            }
        });
        return true;
    }

    /** Sometimes returns the replica of another group on the same host. */
    SimNode strayReceiver(SimNode receiver) {
        SimRandom strays = engine.random("strays");
        return !engine.isCalm() && strays.chance(groupProfile.stray)
                ? strays.pick(receiver.host().nodes())
                : receiver;
    }

    // ---- node faults

    @Override
    public void shutDown(int host) {
        stalls.retire(nodes().get(host));
    }

    @Override
    public void start(int host) {
        nodes().get(host).host().start();
    }

    @Override
    public void kill(int host) {
        kill(nodes().get(host), "SIGKILL");
    }

    private void kill(SimNode node, String why) {
        kill(node, why, engine.random("deaths").around(FaultProfile.SECOND));
    }

    void kill(SimNode node, String why, long down) {
        if (!node.up()) {
            return;
        }
        int unsynced = node.host().unsynced();
        int kept = (int) engine.random("deaths").between(0, unsynced);
        engine.trace(node.name() + " dies: " + why + ", " + kept + " of " + unsynced + " unsynced records are kept");
        node.host().crash(kept);
        injector.died(node);
        if (steady == null || engine.isCalm()) {
            startLater(node, down);
        }
    }

    private void startLater(SimNode node, long down) {
        engine.later(down, node.name() + " starts", () -> {
            if (!node.up()) {
                engine.resume(node);
                node.host().start();
            }
        });
    }

    /** Ends the faults: heals the network and starts the nodes that are down. Pauses run out by themselves. */
    void calm() {
        engine.calm();
        injector.calm();
        groups.forEach(RunningGroup::calm);
        stalls.calm();
        volumes.calm();
        idlePeriods.calm();
        upgrades.calm();
        tables.calm();
        receivers.calm();
        replicas.forEach(replica -> replica.disk().full(false));
        nodes().stream().filter(node -> !node.up()).forEach(node -> node.host().start());
    }

    // ---- accessors

    public SimEngine engine() {
        return engine;
    }

    /** Returns the first group. */
    SimGroup group() {
        return groups.get(0).group();
    }

    @Nullable
    SteadyRun steady() {
        return steady;
    }

    @Override
    public List<RunningGroup> groups() {
        return groups;
    }

    int groupCount() {
        return groupProfile.count;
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

    SimHolds holds() {
        return holds;
    }

    SimProjections projections() {
        return projections;
    }

    EffectReceivers receivers() {
        return receivers;
    }

    public ManagedTally tally() {
        return tally;
    }

    /** Returns the number of faults injected, excluding lost and delayed messages. */
    public long faults() {
        return injector.count() + idlePeriods.stopped() + stalls.count() + (steady == null ? 0 : steady.steps());
    }
}
