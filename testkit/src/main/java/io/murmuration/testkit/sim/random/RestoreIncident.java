package io.murmuration.testkit.sim.random;

import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.core.apply.Image;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.storage.SuccessorRecords;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimSnapshotReader;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Restores a backup on all or some nodes, while the others may keep running the original group. The operator may forget
 * a member at first, restore it with other options, or restore it a second time.
 */
final class RestoreIncident extends SuccessorIncident {
    private static final double MISTAKE = 0.3;

    private final UUID original;

    RestoreIncident(Simulation simulation, SimRandom random, List<SimNode> voters, SimNode leader) {
        super(simulation, random, voters, leader);
        this.original = Objects.requireNonNull(leader.groupId());
    }

    void run() {
        begin("a backup is restored", checker);
        work();
        SimNode source = random.pick(voters);
        Blocks backup = backUp(source);
        Snapshot content = new SimSnapshotReader(source, original, Members.NONE).read(backup);
        work();
        List<SimNode> members =
                voters.subList(0, random.nextBoolean() ? voters.size() : random.nextInt(1, voters.size()));
        RestorePoint point = point(content, members);
        Image<?> image = Image.of(content, source.group().codec());
        checker.expect(point, image.state(), image.time(), image.managed());
        SuccessorSnapshot snapshot = new SuccessorSnapshot(point, List.of(), backup);
        voters.stream()
                .filter(node -> members.contains(node) || random.chance(MISTAKE))
                .forEach(this::stop);

        SimNode last = random.pick(members);
        members.stream().filter(node -> node != last).forEach(node -> restore(node, snapshot));
        if (members.size() > 1 && random.chance(OFTEN)) {
            prepareWrongly(last, new SuccessorSnapshot(point(content, members), List.of(), backup));
        }
        restore(last, snapshot);
        if (members.size() > 1 && random.chance(MISTAKE)) {
            engine.trace("the snapshot of " + last.name() + " is unreadable");
            damage(last);
        }
        if (minorityOf(members) > 0 && random.chance(MISTAKE)) {
            engine.runFor(random.around(2 * timeout));
            // The first member bootstraps, so its second restore is the more dangerous one.
            restore(random.nextBoolean() ? group.node(point.nodes().get(0)) : random.pick(members), snapshot);
        }
        work();
        work();
        settle();
        grow();
    }

    private void damage(SimNode node) {
        if (group.group().hasTable() && random.nextBoolean()) {
            node.disk().tables().tamper(random);
        } else {
            node.disk().damageSnapshot();
        }
    }

    /** A backup is a stored snapshot. The request is repeated, because the node may have no running replica yet. */
    private Blocks backUp(SimNode source) {
        settle();
        await(
                () -> {
                    group.clients().lastCommands(List.of(source));
                    source.post(ActorKind.GATEWAY, ActorKind.SNAPSHOTS, new SnapshotsMessage.Requested());
                    return source.disk().newestSnapshot() != null;
                },
                source.name() + " takes no snapshot for the backup");
        engine.network().disturb();
        return new SimSnapshotReader(source, original, Members.NONE)
                .exported(Objects.requireNonNull(source.disk().newestSnapshot()));
    }

    private RestorePoint point(Snapshot backup, List<SimNode> members) {
        return new RestorePoint(
                random.nextLong(),
                advance(backup.last().index(), backup.last().term()),
                names(members),
                backup.members().featureLevel(),
                SuccessorRecords.restoredFrom(backup.members(), original, backup.last()));
    }

    /** Starts a member with no data, with another restore or with its old data. No group may start meanwhile. */
    private void prepareWrongly(SimNode node, SuccessorSnapshot other) {
        switch (random.nextInt(3)) {
            case 0 -> empty(node);
            case 1 -> restore(node, other);
            default -> start(node);
        }
        work();
        work();
        if (voters.stream().anyMatch(checker::hasStarted)) {
            throw Invariant.SUCCESSION.violatedBy(
                    "The group has started, although " + node.name() + " lacks the backup.");
        }
    }

    private void restore(SimNode node, SuccessorSnapshot snapshot) {
        stop(node);
        engine.trace("a backup is restored on " + node.name() + ": " + snapshot.start());
        write(node, SuccessorRecords.restored(snapshot.start(), new Peer(node.name(), random.uuid())), snapshot);
        node.configure(new SimNode.Startup(names(voters), random.nextBoolean(), ""));
        start(node);
    }
}
