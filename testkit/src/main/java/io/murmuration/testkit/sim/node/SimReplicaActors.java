package io.murmuration.testkit.sim.node;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.driver.ElectionDriver;
import io.murmuration.actor.driver.LogDriver;
import io.murmuration.actor.driver.MachineDriver;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.driver.ScanNotes;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.ResultTracker;
import io.murmuration.core.election.Election;
import io.murmuration.core.log.Capabilities;
import io.murmuration.core.log.Effect.Committed;
import io.murmuration.core.log.LogSettings;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.snapshot.SnapshotSettings;
import io.murmuration.core.snapshot.Snapshots;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.profile.NodeLimits;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The election, log, state machine and snapshots of a running replica, each with its production driver. */
final class SimReplicaActors implements ElectionDriver.FailureDetector {
    private static final double UNOBSERVED = 0.8;

    private final SimNode node;
    private final Election election;
    private final ReplicatedLog log;
    private final Machine<?> machine;
    private final ElectionDriver electionDriver;
    private final LogDriver logDriver;
    private final MachineDriver machineDriver;
    private final SimSnapshots snapshots;

    /** Null without entities. */
    private final @Nullable ResultChecker results;

    /** What the group actor sends at start. In production no other message can overtake it. */
    private final Map<ActorKind, Object> firstMessages = new EnumMap<>(ActorKind.class);

    private final Set<ActorKind> started = EnumSet.noneOf(ActorKind.class);

    /** The last entry when the Log was asked to lead. Null once that is reported to the observer. */
    private @Nullable EntryId leadsFrom;

    /** {@code newest} is the snapshot that the replica starts from, if any. {@code tables} is null without entities. */
    SimReplicaActors(
            SimNode node,
            ReplicaId replica,
            StartingPoint point,
            @Nullable Image<?> newest,
            @Nullable Blocks newestBytes,
            @Nullable SimTables tables,
            SimRandom random) {
        this.node = node;
        SimGroup group = node.group();
        Environment environment = node.environment();
        Recovered journal = point.recovered();
        EvictionShares memory = node.host().memory();
        this.results = group.hasEntities() && environment.checksFolds() ? new ResultChecker(node) : null;
        this.machine = machine(environment.machine(node), replica, point, newest, tables);
        SnapshotSettings settings = tables != null
                ? tables.settings()
                : new SnapshotSettings(
                        environment.limits().chunkBytes(), group.electionTimeout(), NodeLimits.SNAPSHOT_BYTES_MAX);
        Held held = newest == null ? null : held(replica, newest.last(), Objects.requireNonNull(newestBytes), settings);
        this.machineDriver = new MachineDriver(
                replica,
                machine,
                memory,
                node.host().scans(),
                new MachineHost(),
                this::inBackground,
                this::inBackground,
                environment.effects(node),
                tables == null ? ScanNotes.NONE : node.scans(),
                held == null ? null : held.id());
        this.log = new ReplicatedLog(replica.self(), logSettings(), journal);
        log.shareLinks(node.host().linkWindows());
        log.holdActivationWhile(() -> node.host().holds().includes(node.group().name()));
        this.logDriver = new LogDriver(replica, log, memory, node.host().logDisk(), new LogHost());
        Snapshots core =
                new Snapshots(replica.self(), settings, held, node.host().linkWindows());
        this.snapshots = tables == null
                ? new SimSnapshots(node, replica, core, journal.founded())
                : new SimTableSnapshots(node, replica, core, journal.founded(), tables);
        useDisk(node.host().volume());
        this.election = new Election(
                replica.self(), environment.election(node, group.electionTimeout()), journal.ballot(), random);
        election.shareCatchUps(node.host().linkWindows().catchUps());
        election.shareFitness(node.host().linkWindows().fitness());
        this.electionDriver = new ElectionDriver(
                replica,
                election,
                journal,
                group.electionTimeout(),
                new SimActor(node, ActorKind.ELECTION),
                this,
                node.host().newLostTime());
        if (held != null) {
            firstMessages.put(ActorKind.LOG, new SnapshotsMessage.Compact(held));
        }
        if (point.state() == StartingPoint.State.LOST) {
            log.machineWithoutState();
            firstMessages.put(
                    ActorKind.SNAPSHOTS, SnapshotsMessage.Seed.of(journal, replica.self(), node.seedIndex(journal)));
        }
        firstMessages.put(ActorKind.MACHINE, new Message.Start());
        firstMessages.put(ActorKind.ELECTION, new Message.Start());
    }

    private void useDisk(SimVolume volume) {
        if (volume.isLimited()) {
            machineDriver.useDisk(volume.space());
            logDriver.useDisk(volume.space());
            snapshots.driver.useDisk(volume.space());
        }
    }

    private final class LogHost extends SimActor {
        LogHost() {
            super(SimReplicaActors.this.node, ActorKind.LOG);
        }

        @Override
        public void beforeEffect(Object effect) {
            reportLeadership();
            super.beforeEffect(effect);
            if (results != null && effect instanceof Committed committed) {
                results.committed(committed.entries());
            }
        }
    }

    private final class MachineHost extends SimActor {
        MachineHost() {
            super(SimReplicaActors.this.node, ActorKind.MACHINE);
        }

        @Override
        public void beforeEffect(Object effect) {
            if (!node.scans().observe(effect)) {
                super.beforeEffect(effect);
            }
        }

        @Override
        public void toLog(LogMessage message) {
            if (results != null && message instanceof LogMessage.DryRunEnded ended) {
                results.dryRunEnded(ended.result());
            }
            super.toLog(message);
        }
    }

    private void inBackground(Runnable job) {
        long instance = node.instanceOf(ActorKind.MACHINE);
        node.environment().aside(node, "has hashed or copied its state", () -> {
            if (node.instanceOf(ActorKind.MACHINE) == instance) {
                job.run();
            }
        });
    }

    private <S> Machine<S> machine(
            StateMachine<S> application,
            ReplicaId replica,
            StartingPoint point,
            @Nullable Image<?> newest,
            @Nullable SimTables tables) {
        Codec codec = node.environment().codec(node);
        StateMachine<S> observed = observed(results == null ? application : results.in(application));
        Blueprint<S> blueprint = new Blueprint<>(
                        replica.group(),
                        replica.self(),
                        observed,
                        codec,
                        node.environment().limits().machine())
                .withId(replica.id());
        Machine<S> core = switch (point.state()) {
            case INITIAL ->
                new Machine<>(
                        blueprint,
                        point.recovered().baseMembers(),
                        tables == null ? observed.initial() : tables.snapshots.initial(observed.initial()));
            case SNAPSHOT -> Machine.restored(blueprint, Objects.requireNonNull(newest));
            case LOST -> Machine.withoutState(blueprint);
        };
        if (tables != null) {
            tables.snapshots.placeFeed(core.appliedState());
        }
        core.serveReadsFrom(point.recovered().commit());
        ResultTracker.attach(
                core,
                node.group().codec().digests(),
                point.recovered().metadata().results(),
                node.environment().replayOverrides());
        return core;
    }

    /** Most replicas with random folds have no observer, as in production. */
    private <S> StateMachine<S> observed(StateMachine<S> application) {
        if (!node.environment().checksFolds()) {
            return application;
        }
        if (node.group().hasRandomFolds() && node.random().chance(UNOBSERVED)) {
            return application;
        }
        StateMachine.Observer checks = node.group().hasEntities()
                ? new EntityFolds(node)
                : (command, meta, before, result) ->
                        node.environment().observer().folded(node, command, meta, before, result);
        return application.observed((command, meta, before, result) -> {
            node.environment().folded(node, meta.index());
            checks.folded(command, meta, before, result);
        });
    }

    private LogSettings logSettings() {
        Environment environment = node.environment();
        SimCodec codec = node.group().codec();
        return new LogSettings(
                node.group().electionTimeout(),
                environment.limits().logBytesMax(),
                environment.limits().tailBytesMax(),
                environment.replacesLost(),
                environment.decodeCheck(node),
                machine.blueprint().codec().types(),
                new Capabilities(
                        environment.featureLevel(node),
                        machine.blueprint().codec().typeParts(),
                        codec::partsOf,
                        Map.of(),
                        environment.machine(node).options().needsDryRun(),
                        environment.machine(node).options().version()));
    }

    private static Held held(ReplicaId replica, EntryId last, Blocks bytes, SnapshotSettings settings) {
        return new Held(
                new SnapshotId(replica.self(), last.index(), bytes.checksum()), last, settings.transferBytes(bytes));
    }

    void start() {
        if (machine.blueprint().machine().options().entities()) {
            logDriver.holdEntities(node.host().comparisons(), false);
        }
        firstMessages.forEach((actor, message) -> node.post(ActorKind.GROUP, actor, message));
    }

    void stop() {
        logDriver.stop();
        machineDriver.stop();
        node.host().memoryChecker().stopped(machine);
        snapshots.stop();
    }

    @SuppressWarnings("ReferenceEquality") // A later message may equal the first one.
    void receive(ActorKind to, Object message) {
        Object first = firstMessages.get(to);
        if (first != null && started.add(to)) {
            deliver(to, first);
        }
        if (message != first) {
            deliver(to, message);
        }
    }

    private void deliver(ActorKind to, Object message) {
        if (to == ActorKind.LOG) {
            leadsFrom = message instanceof LogMessage.Lead && !log.leading() ? log.last() : null;
            logDriver.receive((LogMessage) message);
            LogHeapCheck.check(node, log);
            reportLeadership();
        } else if (to == ActorKind.SNAPSHOTS) {
            snapshots.receive(message);
        } else if (to == ActorKind.MACHINE && message instanceof Message.Start) {
            machineDriver.start();
            node.host().memoryChecker().started(machine);
        } else if (to == ActorKind.MACHINE) {
            if (results != null && message instanceof MachineMessage.RunDry dry) {
                results.dryRunRequested(dry.request());
            }
            if (message instanceof MachineMessage.Restore restore) {
                node.scans().installed(restore.image().last().index());
            }
            machineDriver.receive((MachineMessage) message);
            node.host().memoryChecker().check(node, machine);
            if (results != null) {
                node.environment().checked(() -> results.stepped(machine));
            }
        } else if (message instanceof Message.Start) {
            electionDriver.start();
        } else {
            if (message instanceof ElectionMessage.Silent) {
                node.environment().observer().silent(node);
            }
            electionDriver.receive((ElectionMessage) message);
        }
    }

    private void reportLeadership() {
        EntryId last = leadsFrom;
        if (last != null && log.leading()) {
            leadsFrom = null;
            node.environment().observer().leads(node, last);
        }
    }

    /** The simulation reports a dead process to every node. */
    @Override
    public void watchProcesses(List<String> nodes) {}

    @Override
    public void relyOn(List<String> nodes) {
        node.post(
                ActorKind.ELECTION,
                ActorKind.HEARTBEATS,
                new Message.Rely(node.group().name(), nodes));
    }

    @Override
    public void drain() {
        node.post(ActorKind.ELECTION, ActorKind.ELECTION, new ElectionMessage.Drained());
    }

    List<StatusPart> status() {
        return List.of(electionDriver.status(), logDriver.status(), machineDriver.status(), snapshots.status());
    }

    PeerNotices notices() {
        return logDriver.status().notices();
    }

    Election election() {
        return election;
    }

    ReplicatedLog log() {
        return log;
    }

    Machine<?> machine() {
        return machine;
    }
}
