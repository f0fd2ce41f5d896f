package io.murmuration.testkit.sim.random;

import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.testkit.sim.check.ForkChecker;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** Simulates a node's restore from a copy of its disk, a second bootstrap, or the deletion of a group. */
final class MistakeIncident extends OperatorIncident {
    private final ForkChecker checker;
    private final UUID original;

    MistakeIncident(Simulation simulation, SimRandom random, List<SimNode> voters, SimNode leader) {
        super(simulation, random, voters);
        this.original = Objects.requireNonNull(leader.groupId());
        this.checker =
                new ForkChecker(original, Objects.requireNonNull(leader.log()).commit());
    }

    // ---- restore from a copy

    /** The restored node and the nodes that were down can form a majority that lacks committed entries. */
    void restoreFromCopy() {
        begin("a node is restored from a copy", checker);
        SimNode restored = voters.get(0);
        List<SimNode> away = voters.subList(
                1, 1 + (random.chance(OFTEN) ? minorityOf(voters) : random.nextInt(minorityOf(voters) + 1)));
        work();
        SimDisk.Copy copy = restored.disk().copy();
        away.forEach(this::stop);
        if (random.nextBoolean()) {
            order(new AdminRequest.TransferLeadership(random.nextBoolean() ? restored.name() : null));
        }
        work();
        voters.stream().filter(node -> random.chance(OFTEN + 0.2)).forEach(this::stop);
        stop(restored);
        engine.trace(restored.name() + " is restored");
        restored.disk().restore(copy);
        checker.wiped(restored);
        start(restored);
        away.forEach(this::start);
        work();
        voters.forEach(this::start);
        work();
        settle();
        // Until the next term, a leader neither replicates to nor counts a node that lost acknowledged entries.
        restartAll();
        await(() -> voters.stream().allMatch(this::isHalted) || isHealthy(), "the members neither agree nor all halt");
        if (isHalted(restored)) {
            restartAll();
            await(() -> voters.stream().allMatch(this::isHalted), "a restart lifts the halt");
            keepHistoryOf(random.pick(voters.stream()
                    .filter(node -> Objects.requireNonNull(node.halted()).mayResume())
                    .toList()));
        }
    }

    private void keepHistoryOf(SimNode chosen) {
        boolean oneByOne = random.nextBoolean();
        String token = Objects.requireNonNull(chosen.halted()).token();
        engine.trace("the history of " + chosen.name() + " is kept");
        stop(chosen);
        chosen.configure(new SimNode.Startup(chosen.startup().initialMembers(), false, token));
        start(chosen);
        await(chosen::leads, "the chosen replica does not lead");
        work();
        for (SimNode node : voters) {
            if (node != chosen) {
                wipe(node, names(voters), false);
                // When nodes are added one by one, the others are still halted while this one replays the log.
                if (oneByOne) {
                    repeat(
                            new AdminRequest.AddMembers(List.of(node.name())),
                            () -> members().voters().contains(node.self())
                                    && !members().joint(),
                            node.name() + " is not added again");
                }
            }
        }
        repeat(
                new AdminRequest.SetMembers(names(voters)),
                this::isHealthy,
                "the group is not healthy after the remedy");
    }

    // ---- second bootstrap

    void wipeInitialMembers() {
        begin("a minority bootstraps again", checker);
        List<SimNode> wiped = voters.subList(0, 1 + random.nextInt(minorityOf(voters)));
        List<SimNode> others = voters.subList(wiped.size(), voters.size());
        others.forEach(this::stop);
        wiped.forEach(this::stop);
        engine.runFor(4 * timeout);
        wiped.forEach(node -> wipe(node, names(wiped), true));
        work();
        work();
        others.forEach(this::start);
        work();
        settle();
        await(() -> wiped.stream().allMatch(this::isHarmless), "a group that was bootstrapped by mistake still runs");
        await(() -> others.stream().anyMatch(SimNode::leads), "the original group has no leader");
        for (SimNode node : wiped) {
            wipe(node, names(voters), false);
        }
        for (SimNode node : wiped) {
            repeat(
                    new AdminRequest.ReplaceMember(node.name()),
                    () -> members().voters().contains(node.self()) && !members().joint(),
                    node.name() + " is not replaced");
        }
        await(this::isHealthy, "the group is not healthy after the remedy");
    }

    /** A node that learned of the original group in time has not bootstrapped, and may have been admitted. */
    private boolean isHarmless(SimNode node) {
        return isHalted(node) || node.groupId() == null || original.equals(node.groupId());
    }

    // ---- deletion

    void deleteGroup() {
        begin("the group is deleted", checker);
        voters.subList(0, random.nextInt(minorityOf(voters) + 1)).forEach(this::stop);
        order(new AdminRequest.DeleteGroup());
        engine.runFor(random.around(20 * simulation.profile().hop));
        voters.stream().filter(node -> random.chance(2 * CRASH)).forEach(this::stop);
        work();
        settle();
        repeat(new AdminRequest.DeleteGroup(), checker::isDeleted, "the deletion is not committed");
        await(() -> voters.stream().allMatch(SimNode::erased), "a member keeps its data");
        restartAll();
        await(() -> voters.stream().allMatch(SimNode::erased), "a restart resurrects the group");
    }
}
