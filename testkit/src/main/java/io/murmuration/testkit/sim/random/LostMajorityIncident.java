package io.murmuration.testkit.sim.random;

import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.recovery.SurvivorDisk;
import java.util.List;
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
        if (random.chance(SOMETIMES)) {
            new RecoveredTwiceIncident(simulation, random, voters).run();
        }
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
        SurvivorDisk disk = new SurvivorDisk(survivor);
        RestorePoint point = disk.recover(
                random,
                advance(disk.journal.last().index(), disk.journal.ballot().term()));
        engine.trace(survivor.name() + " is recovered up to " + disk.journal.last() + ": " + point);
        Machine<?> replayed = replay(disk.reader.blueprint(group.machine(survivor)), disk.snapshot, disk.journal);
        checker.expect(point, survivor.detached(replayed.state()), replayed.time(), replayed.managed());
        checker.wiped(survivor);
    }

    /** The state that the survivor would have reached by committing its whole log. */
    private static <S> Machine<S> replay(Blueprint<S> blueprint, @Nullable Image<?> snapshot, Recovered journal) {
        Machine<S> machine = snapshot == null
                ? new Machine<>(blueprint, journal.baseMembers())
                : Machine.restored(blueprint, snapshot);
        for (Entry entry : journal.entries()) {
            if (entry.index() > machine.applied().index()) {
                machine.committed(List.of(entry), false);
            }
        }
        return machine;
    }
}
