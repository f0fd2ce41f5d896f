package io.murmuration.testkit.sim.random;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Order;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.check.ForkChecker;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.FaultProfile;
import io.murmuration.testkit.sim.node.Invariant;
import io.murmuration.testkit.sim.node.SimDisk;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Simulates an operator's restore, second bootstrap or deletion of a group that has recovered from all faults. Messages
 * are lost and processes crash again meanwhile. The incident ends with the documented remedy, after which the group
 * must be healthy. Not thread-safe.
 */
final class OperatorIncident {

    private static final int VOTERS_MIN = 3;
    private static final int WAIT_TIMEOUTS = 60;
    private static final double CRASH = 0.15;
    private static final double OFTEN = 0.7;

    private final Simulation simulation;
    private final RunningGroup group;
    private final SimRandom random;
    private final long timeout;
    private final List<SimNode> voters;
    private final ForkChecker checker;
    private final UUID original;

    private OperatorIncident(Simulation simulation, SimRandom random, List<SimNode> voters, SimNode leader) {
        this.simulation = simulation;
        this.group = simulation.groups().get(0);
        this.random = random;
        this.timeout = simulation.profile().timeout;
        this.voters = voters;
        this.original = Objects.requireNonNull(leader.groupId());
        this.checker =
                new ForkChecker(original, Objects.requireNonNull(leader.log()).commit());
    }

    /** Does nothing unless the run has an incident, and the group at least three voters that all have their disks. */
    static void run(Simulation simulation, SimRandom random) {
        FaultProfile profile = simulation.profile();
        SimNode leader =
                simulation.nodes().stream().filter(SimNode::leads).findFirst().orElse(null);
        ReplicatedLog log = leader == null ? null : leader.log();
        if (leader == null || log == null) {
            return;
        }
        Members members = log.members().inForce();
        List<SimNode> voters = simulation.nodes().stream()
                .filter(node -> !node.lost() && members.voters().contains(node.self()))
                .collect(Collectors.toCollection(ArrayList::new));
        if (voters.size() < Math.max(VOTERS_MIN, members.everyone().count())
                || members.featureLevel() < FeatureLevel.LINEAGE) {
            return;
        }
        Collections.shuffle(voters, new Random(random.nextLong()));
        OperatorIncident incident = new OperatorIncident(simulation, random, voters, leader);
        if (profile.has(Fault.RESTORE_FROM_COPY)) {
            incident.restoreFromCopy();
        } else if (profile.has(Fault.WIPED_FOUNDER)) {
            incident.wipeFounders();
        } else if (profile.has(Fault.DELETE_GROUP)) {
            incident.deleteGroup();
        }
    }

    private void begin(String what) {
        simulation.trace("incident: " + what);
        group.checkBy(checker);
        simulation.nodes().stream().filter(node -> !voters.contains(node)).forEach(this::stop);
        simulation.network().disturb();
    }

    // ---- restore from a copy

    /** The restored node and the nodes that were down can form a majority that lacks committed entries. */
    private void restoreFromCopy() {
        begin("a node is restored from a copy");
        SimNode restored = voters.get(0);
        List<SimNode> away =
                voters.subList(1, 1 + (random.chance(OFTEN) ? minority() : random.nextInt(minority() + 1)));
        work();
        SimDisk.Copy copy = restored.disk().copy();
        away.forEach(this::stop);
        if (random.nextBoolean()) {
            order(new Order.HandOver(random.nextBoolean() ? restored.name() : null));
        }
        work();
        voters.stream().filter(node -> random.chance(OFTEN + 0.2)).forEach(this::stop);
        stop(restored);
        simulation.trace(restored.name() + " is restored");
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
        simulation.trace("the history of " + chosen.name() + " is kept");
        stop(chosen);
        chosen.configure(new SimNode.Startup(chosen.startup().founders(), false, token));
        start(chosen);
        await(chosen::leads, "the chosen replica does not lead");
        work();
        for (SimNode node : voters) {
            if (node != chosen) {
                wipe(node, names(voters), false);
                // When nodes are added one by one, the others are still halted while this one replays the log.
                if (oneByOne) {
                    repeat(
                            new Order.AddMembers(List.of(node.name())),
                            () -> members().voters().contains(node.self())
                                    && !members().joint(),
                            node.name() + " is not added again");
                }
            }
        }
        repeat(new Order.SetMembers(names(voters)), this::isHealthy, "the group is not healthy after the remedy");
    }

    // ---- second bootstrap

    private void wipeFounders() {
        begin("a minority bootstraps again");
        List<SimNode> wiped = voters.subList(0, 1 + random.nextInt(minority()));
        List<SimNode> others = voters.subList(wiped.size(), voters.size());
        others.forEach(this::stop);
        wiped.forEach(this::stop);
        simulation.runUntil(simulation.now() + 4 * timeout);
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
                    new Order.ReplaceMember(node.name()),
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

    private void deleteGroup() {
        begin("the group is deleted");
        voters.subList(0, random.nextInt(minority() + 1)).forEach(this::stop);
        order(new Order.DeleteGroup());
        simulation.runUntil(simulation.now() + random.around(20 * simulation.profile().hop));
        voters.stream().filter(node -> random.chance(2 * CRASH)).forEach(this::stop);
        work();
        settle();
        repeat(new Order.DeleteGroup(), checker::isDeleted, "the deletion is not committed");
        await(() -> voters.stream().allMatch(SimNode::erased), "a member keeps its data");
        restartAll();
        await(() -> voters.stream().allMatch(SimNode::erased), "a restart resurrects the group");
    }

    // ---- steps

    /** Submits some commands, advances time, and sometimes crashes a node. */
    private void work() {
        for (int round = random.nextInt(1, 8); round > 0; round--) {
            SimNode node = random.pick(voters);
            if (node.up() && node.serves()) {
                group.clients().lastCommands(List.of(node));
            }
            simulation.runUntil(simulation.now() + random.around(timeout));
            if (node.up() && random.chance(CRASH)) {
                stop(node);
                start(node);
            }
        }
    }

    private void settle() {
        simulation.network().calm();
        voters.forEach(this::start);
        simulation.runUntil(Math.max(simulation.now(), simulation.settled()) + 2 * timeout);
    }

    private void restartAll() {
        voters.forEach(this::stop);
        voters.forEach(this::start);
    }

    private void stop(SimNode node) {
        if (node.up()) {
            simulation.trace(node.name() + " is killed");
            node.host().crash((int) random.between(0, node.host().unsynced()));
        }
    }

    private void start(SimNode node) {
        if (!node.up()) {
            simulation.trace(node.name() + " starts");
            node.host().start();
        }
    }

    private void wipe(SimNode node, List<String> founders, boolean mayFound) {
        stop(node);
        simulation.trace("the disk of " + node.name() + " is wiped");
        node.host().wipe();
        node.configure(new SimNode.Startup(founders, mayFound, ""));
        start(node);
    }

    private void order(Order order) {
        List<SimNode> running =
                voters.stream().filter(node -> node.log() != null).toList();
        if (!running.isEmpty()) {
            SimNode node = running.stream().filter(SimNode::leads).findFirst().orElse(random.pick(running));
            group.operators().give(node, order, Simulation.RECOVERY);
        }
    }

    /** Retries the request, because a crash may have lost it or another one may still be in flight. */
    private void repeat(Order order, BooleanSupplier done, String otherwise) {
        for (int tries = 0; tries < 3 && !done.getAsBoolean(); tries++) {
            voters.forEach(this::start);
            order(order);
            holdsWithin(done, Simulation.RECOVERY);
        }
        await(done, otherwise);
    }

    private void await(BooleanSupplier holds, String otherwise) {
        if (!holdsWithin(holds, WAIT_TIMEOUTS)) {
            throw Invariant.INCIDENT_FOUND.violatedBy(voters.stream()
                    .map(node -> System.lineSeparator() + "  " + EventFormatter.of(node, simulation.now()))
                    .collect(Collectors.joining("", otherwise, "")));
        }
    }

    private boolean holdsWithin(BooleanSupplier holds, int timeouts) {
        for (int waited = 0; waited < timeouts && !holds.getAsBoolean(); waited++) {
            simulation.runUntil(simulation.now() + timeout);
        }
        return holds.getAsBoolean();
    }

    // ---- conditions

    private boolean isHalted(SimNode node) {
        return node.halted() != null;
    }

    /** Whether all nodes are voters and have applied the leader's whole log, with the same resulting state. */
    private boolean isHealthy() {
        SimNode leader = voters.stream().filter(SimNode::leads).findFirst().orElse(null);
        ReplicatedLog log = leader == null ? null : leader.log();
        Machine<?> expected = leader == null ? null : leader.machine();
        return log != null
                && expected != null
                && !members().joint()
                && voters.stream().allMatch(node -> {
                    Machine<?> machine = node.machine();
                    return machine != null
                            && members().voters().contains(node.self())
                            && machine.applied().equals(log.last())
                            && machine.chain() == expected.chain()
                            && machine.state().equals(expected.state());
                });
    }

    private Members members() {
        return voters.stream()
                .filter(SimNode::leads)
                .map(node -> Objects.requireNonNull(node.log()).members().inForce())
                .findFirst()
                .orElse(Members.NONE);
    }

    private int minority() {
        return (voters.size() - 1) / 2;
    }

    private static List<String> names(List<SimNode> nodes) {
        return nodes.stream().map(SimNode::name).sorted().toList();
    }
}
