package io.murmuration.testkit.sim.shards;

import io.murmuration.core.bootstrap.HaltedReplica;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.storage.SuccessorRecords;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimSnapshotReader;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.recovery.SuccessorDisk;
import io.murmuration.testkit.sim.recovery.SurvivorDisk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What an operator can see and do: processes, links, and the offline tools. Not thread-safe. */
final class Operator {
    private static final long ADVANCE = 1_000_000_000;

    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final SimRandom random;
    private final List<String> actions = new ArrayList<>();

    /** A snapshot of a group. */
    record Backup(UUID group, Blocks bytes, Snapshot content) {}

    Operator(ServiceSimulation simulation, SimRandom random) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.random = random;
    }

    /** Records an action for the trace and the report of a violation. */
    void note(String what) {
        engine.trace("operator: " + what);
        actions.add(EventFormatter.seconds(engine.now()) + " " + what);
    }

    List<String> actions() {
        return actions;
    }

    // ---- processes and links

    void start(SimProcess process) {
        if (!process.isUp() && engine.now() >= process.downUntil) {
            engine.trace(process.name() + " starts");
            process.start();
        }
    }

    void startLater(SimProcess process, long nanos) {
        engine.later(Math.max(nanos, process.downUntil - engine.now()), "", () -> start(process));
    }

    void stop(SimProcess process, String why) {
        if (process.isUp()) {
            engine.trace(process.name() + " dies: " + why);
            process.crash((int) random.between(0, process.host.unsynced()));
            simulation.clients().died(process);
            simulation.waiters().died(process);
        }
    }

    /** Stops a process, and starts it again soon. Its disk can be changed meanwhile. */
    void restart(SimProcess process) {
        stop(process, "its operator restarts it");
        startLater(process, FaultProfile.MILLI + random.around(simulation.timeout()));
    }

    void keepDown(SimProcess process, long nanos) {
        process.downUntil = Math.max(process.downUntil, engine.now() + nanos);
        restart(process);
    }

    void cutOff(List<SimProcess> side, long nanos) {
        engine.trace("cut off " + names(side) + " for " + nanos / FaultProfile.MILLI + " ms");
        for (SimProcess one : side) {
            for (SimProcess other : simulation.nodes()) {
                if (!side.contains(other)) {
                    cut(one, other, nanos);
                    cut(other, one, nanos);
                }
            }
        }
    }

    /** Two processes of one name share their links, because nothing tells them apart once they are separated. */
    void cut(SimProcess from, SimProcess to, long nanos) {
        for (SimProcess sender : simulation.processes()) {
            for (SimProcess receiver : simulation.processes()) {
                if (from != to
                        && sender.name().equals(from.name())
                        && receiver.name().equals(to.name())) {
                    engine.network()
                            .cut(sender.first().number(), receiver.first().number(), engine.now() + nanos);
                }
            }
        }
    }

    static List<String> names(List<SimProcess> processes) {
        return processes.stream().map(SimProcess::name).sorted().toList();
    }

    // ---- what can be seen

    List<SimNode> replicas(int shard) {
        return simulation.nodes().stream().map(process -> process.node(shard)).toList();
    }

    /** The leader with the longest log, or null. */
    @Nullable
    SimNode leader(int shard) {
        return replicas(shard).stream()
                .filter(SimNode::leads)
                .max(Comparator.comparingLong(node -> log(node).last().index()))
                .orElse(null);
    }

    static ReplicatedLog log(SimNode node) {
        return Objects.requireNonNull(node.log());
    }

    static Recovered journal(SimNode node) {
        return node.disk().journal();
    }

    /** The nodes that store a replica of the group, with its state. */
    List<SimProcess> holders(int shard) {
        return simulation.nodes().stream()
                .filter(process -> journal(process.node(shard)).group() != null
                        && !process.node(shard).disk().withoutState())
                .toList();
    }

    // ---- tools

    /** Runs {@code murmuration recover}. */
    void recover(SimProcess survivor, int shard) {
        restart(survivor);
        SimNode node = survivor.node(shard);
        SurvivorDisk disk = new SurvivorDisk(node);
        Recovered old = disk.journal;
        disk.recover(
                random, new EntryId(old.last().index() + ADVANCE, old.ballot().term() + 1));
        note("recovers " + node.label() + " at " + old.last() + " from " + old.group() + " as "
                + journal(node).group());
        simulation.checker().rewrites(shard, true);
    }

    /** The newest snapshot of a running replica, or null. */
    @Nullable
    Backup backup(SimNode node) {
        Blocks newest = node.disk().newestSnapshot();
        UUID group = node.groupId();
        if (newest == null || group == null || node.log() == null) {
            return null;
        }
        SimSnapshotReader reader =
                new SimSnapshotReader(node, group, journal(node).founded());
        Snapshot content = reader.read(newest);
        Blocks bytes = node.group().hasTable()
                ? reader.exported(newest)
                : node.group().codec().encodeSnapshot(content);
        return new Backup(group, bytes, content);
    }

    /** Runs {@code murmuration restore} for one group on stopped nodes. */
    void restore(Backup backup, List<SimProcess> members, int shard) {
        EntryId last = backup.content().last();
        RestorePoint point = new RestorePoint(
                random.nextLong(),
                new EntryId(last.index() + ADVANCE, last.term() + 1),
                names(members),
                backup.content().members().featureLevel(),
                SuccessorRecords.restoredFrom(backup.content().members(), backup.group(), last));
        for (SimProcess member : members) {
            SuccessorDisk.restore(
                    member.node(shard),
                    SuccessorRecords.restored(point, new Peer(member.name(), random.uuid())),
                    new SuccessorSnapshot(point, List.of(), backup.bytes()));
        }
    }

    /** Restarts a halted replica with its {@code murmuration.keep-history} token. */
    void keepHistory(SimNode node) {
        HaltedReplica halted = Objects.requireNonNull(node.halted());
        note("keeps the history of " + node.label());
        node.configure(new SimNode.Startup(node.startup().initialMembers(), false, halted.token()));
        restart(simulation.processOf(node));
    }

    /** Runs {@code murmuration reseed}. */
    void reseed(SimNode node) {
        note("reseeds " + node.label());
        Objects.requireNonNull(
                        simulation.processOf(node).groups().replica(node.group().name()))
                .admin()
                .reseed();
    }

    /** Runs {@code murmuration erase}. */
    void erase(SimNode node) {
        note("erases " + node.label());
        var _ = simulation.processOf(node).groups().removeReplica(node.group().name(), true);
    }
}
