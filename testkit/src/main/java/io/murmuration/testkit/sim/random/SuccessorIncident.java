package io.murmuration.testkit.sim.random;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.testkit.sim.check.SuccessorChecker;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.recovery.SuccessorDisk;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** The steps that a restore and a recovery share. Both end with a new group that has all of the old voters' names. */
abstract class SuccessorIncident extends OperatorIncident {
    /** The tool's default, one that takes indices across 2^31 and beyond 2^32, and the tool's maximum. */
    private static final List<Long> ADVANCES =
            List.of(1_000_000_000L, (long) Integer.MAX_VALUE, 1_000_000_000_000_000L);

    final SuccessorChecker checker;

    SuccessorIncident(Simulation simulation, SimRandom random, List<SimNode> voters, SimNode leader) {
        super(simulation, random, voters);
        this.checker = new SuccessorChecker(
                Objects.requireNonNull(leader.groupId()),
                Objects.requireNonNull(leader.log()).commit(),
                group.checker().managed());
        simulation.projections().begin();
    }

    @Override
    boolean isManaged(SimNode node) {
        return checker.inSuccessor(node);
    }

    EntryId advance(long index, long term) {
        return new EntryId(index + random.pick(ADVANCES), term + 1);
    }

    /** Writes a stopped node's disk, as the tool does. */
    void write(SimNode node, List<StoreRecord> records, SuccessorSnapshot snapshot) {

        checker.wiped(node);
        SuccessorDisk.restore(node, records, snapshot);
    }

    void awaitLeader() {
        await(() -> voters.stream().anyMatch(node -> isManaged(node) && node.leads()), "the new group has no leader");
    }

    /** Adds the other nodes: at once, or one by one while the rest keep their old group. */
    void grow() {
        awaitLeader();
        boolean atOnce = random.nextBoolean() && members().voters().size() == 1;
        // An old leader that replaces lost disks would admit each emptied node before the new one can.
        if (atOnce || group.replacesLost()) {
            voters.stream().filter(checker::inPredecessor).toList().forEach(this::empty);
        }
        if (atOnce) {
            repeat(new AdminRequest.SetMembers(names(voters)), this::isHealthy, "the group does not grow back");
        }
        for (SimNode node : voters) {
            awaitLeader();
            if (!isVoter(node)) {
                admit(node);
            }
        }
        await(this::isHealthy, "the group is not healthy after the remedy");
        voters.forEach(checker::requireComplete);
        restartAll();
        await(this::isHealthy, "the group is not healthy after a restart");
        voters.forEach(checker::requireComplete);
        simulation.projections().demand();
        new IdleGroupChecker(simulation, group, voters).demand();
    }

    private void admit(SimNode node) {
        AdminRequest adminRequest = members().named(node.name()).isPresent()
                ? new AdminRequest.ReplaceMember(node.name())
                : new AdminRequest.AddMembers(List.of(node.name()));
        UUID own = checker.groupOf(node);
        if (own != null && !checker.isSuccessor(own)) {
            empty(node);
        }
        if (random.nextBoolean()) {
            engine.network().disturb();
            order(adminRequest);
            work();
            settle();
        }
        repeat(adminRequest, () -> isVoter(node), node.name() + " is not admitted to the new group");
    }

    /** Restarts the node without data, and with settings that allow it to bootstrap. */
    void empty(SimNode node) {
        wipe(node, names(voters), true);
    }

    private boolean isVoter(SimNode node) {
        return members().voters().contains(node.self()) && !members().joint();
    }
}
