package io.murmuration.testkit.sim.random;

import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.SuccessorRecords;
import io.murmuration.core.model.SuccessorSnapshot;
import io.murmuration.testkit.sim.node.SimCall;
import io.murmuration.testkit.sim.node.SimDisk;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimRandom;
import io.murmuration.testkit.sim.node.SimSnapshotReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a group from one survivor, which may be behind and may hold uncommitted entries. The other members lose
 * their disks or return with them, even as a majority. The operator may repeat the recovery.
 */
final class LostMajorityIncident extends SuccessorIncident {
    private static final double SOMETIMES = 0.3;

    LostMajorityIncident(Simulation simulation, SimRandom random, List<SimNode> voters, SimNode leader) {
        super(simulation, random, voters, leader);
    }

    void run() {
        SimNode survivor = voters.stream()
                .filter(node -> !node.disk().withoutState())
                .findFirst()
                .orElse(null);
        if (survivor == null) {
            return;
        }
        begin("the majority is lost", checker);
        List<SimNode> others = voters.stream().filter(node -> node != survivor).toList();
        work();
        if (random.chance(SOMETIMES)) {
            stop(survivor);
            work();
        }
        others.forEach(this::stop);
        if (survivor.up() && survivor.serves()) {
            group.clients().lastCommands(List.of(survivor));
        }
        List<SimNode> emptied =
                others.stream().filter(node -> random.chance(SOMETIMES)).toList();
        emptied.forEach(this::empty);
        work();
        recover(survivor);
        if (random.chance(SOMETIMES)) {
            if (random.nextBoolean()) {
                start(survivor);
                work();
            }
            recover(survivor);
        }
        for (SimNode node : voters) {
            start(node);
            if (random.nextBoolean()) {
                work();
            }
        }
        settle();
        awaitLeader();
        await(() -> others.stream().noneMatch(this::runsPredecessor), "a member of the old group still runs");
        emptied.stream()
                .filter(node -> checker.groupOf(node) == null)
                .findFirst()
                .ifPresent(this::awaitService);
        grow();
    }

    private boolean runsPredecessor(SimNode node) {
        return checker.inPredecessor(node) && !isHalted(node);
    }

    /** A node without data forwards commands, and must find the new group even if it has known the old one. */
    private void awaitService(SimNode node) {
        List<SimCall> history = group.clients().history();
        int before = history.size();
        await(
                () -> {
                    group.clients().lastCommands(List.of(node));
                    return history.stream().skip(before).anyMatch(call -> call.status == SimCall.Status.OK);
                },
                "commands on " + node.name() + " do not reach the recovered group");
    }

    private void recover(SimNode survivor) {
        stop(survivor);
        SimDisk.Copy disk = survivor.disk().copy();
        Replay replay = new Replay();
        disk.records().forEach(replay::add);
        Recovered stored = replay.result();
        SimSnapshotReader reader =
                new SimSnapshotReader(survivor, Objects.requireNonNull(stored.group()), stored.founded());
        Map.Entry<Long, Blocks> newest = disk.snapshots().lastEntry();
        Blocks bytes = newest == null ? Blocks.of(new byte[0]) : newest.getValue();
        Snapshot snapshot = newest == null ? null : reader.read(bytes);
        EntryId covered = snapshot == null ? EntryId.NONE : snapshot.last();
        Recovered journal = StartingPoint.of(stored, covered, snapshot == null ? Members.NONE : snapshot.members())
                .recovered();

        EntryId start = advance(journal.last().index(), journal.ballot().term());
        RestorePoint point = SuccessorRecords.recoveryPoint(journal, survivor.name(), random.nextLong(), start);
        simulation.trace(survivor.name() + " is recovered up to " + journal.last() + ": " + point);
        Machine<?> replayed = replay(reader.blueprint(group.machine(survivor)), snapshot, journal);
        checker.expect(point, replayed.state(), replayed.time(), replayed.managed());
        // The tool deletes the old records last, so an interrupted run leaves them behind.
        List<StoreRecord> records = new ArrayList<>(random.nextBoolean() ? disk.records() : List.of());
        records.addAll(SuccessorRecords.recovered(
                journal, point, new Peer(survivor.name(), random.uuid()), point.groupId(random.uuid())));
        write(survivor, records, new SuccessorSnapshot(point, SuccessorRecords.tail(journal, covered.index()), bytes));
    }

    /** The state that the survivor would have reached by committing its whole log. */
    private static <S> Machine<S> replay(Blueprint<S> blueprint, @Nullable Snapshot snapshot, Recovered journal) {
        Machine<S> machine = snapshot == null
                ? new Machine<>(blueprint, journal.baseMembers())
                : Machine.restored(blueprint, Image.of(snapshot, blueprint.codec()));
        for (Entry entry : journal.entries()) {
            if (entry.index() > machine.applied().index()) {
                machine.committed(List.of(entry), false);
            }
        }
        return machine;
    }
}
