package io.murmuration.testkit.sim.random;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Starts an operator incident in a group that has recovered from all faults, and provides the steps that all incidents
 * share. Messages are lost and processes crash again meanwhile. An incident ends with the documented remedy, after
 * which the group must be healthy. Not thread-safe.
 */
abstract class OperatorIncident {
    static final double CRASH = 0.15;
    static final double OFTEN = 0.7;

    private static final int VOTERS_MIN = 3;
    private static final int WAIT_TIMEOUTS = 60;

    final Simulation simulation;
    final SimEngine engine;
    final RunningGroup group;
    final SimRandom random;
    final long timeout;
    final List<SimNode> voters;

    OperatorIncident(Simulation simulation, SimRandom random, List<SimNode> voters) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.group = simulation.groups().get(0);
        this.random = random;
        this.timeout = simulation.profile().timeout;
        this.voters = voters;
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
        if (voters.size() < Math.max(VOTERS_MIN, members.everyone().count())) {
            return;
        }
        Collections.shuffle(voters, new Random(random.nextLong()));
        if (profile.has(Fault.RESTORE_FROM_COPY)) {
            new MistakeIncident(simulation, random, voters, leader).restoreFromCopy();
        } else if (profile.has(Fault.WIPED_FOUNDER)) {
            new MistakeIncident(simulation, random, voters, leader).wipeInitialMembers();
        } else if (profile.has(Fault.DELETE_GROUP)) {
            new MistakeIncident(simulation, random, voters, leader).deleteGroup();
        } else if (profile.has(Fault.RESTORE_BACKUP)) {
            new RestoreIncident(simulation, random, voters, leader).run();
        } else if (profile.has(Fault.LOST_MAJORITY)) {
            new LostMajorityIncident(simulation, random, voters, leader).run();
        }
    }

    void begin(String what, SimObserver checker) {
        engine.trace("incident: " + what);
        group.checkBy(checker);
        simulation.nodes().stream().filter(node -> !voters.contains(node)).forEach(this::stop);
        engine.network().disturb();
    }

    // ---- steps

    /** Submits some commands, advances time, and sometimes crashes a node. */
    void work() {
        for (int round = random.nextInt(1, 8); round > 0; round--) {
            SimNode node = random.pick(voters);
            if (node.up() && node.serves()) {
                group.clients().lastCommands(List.of(node));
            }
            engine.runFor(random.around(timeout));
            if (node.up() && random.chance(CRASH)) {
                stop(node);
                start(node);
            }
        }
    }

    void settle() {
        engine.network().calm();
        voters.forEach(this::start);
        engine.runUntil(Math.max(engine.now(), engine.settled()) + 2 * timeout);
    }

    void restartAll() {
        voters.forEach(this::stop);
        voters.forEach(this::start);
    }

    void stop(SimNode node) {
        if (node.up()) {
            engine.trace(node.name() + " is killed");
            node.host().crash((int) random.between(0, node.host().unsynced()));
        }
    }

    void start(SimNode node) {
        if (!node.up()) {
            engine.trace(node.name() + " starts");
            node.host().start();
        }
    }

    void wipe(SimNode node, List<String> initialMembers, boolean mayBootstrap) {
        stop(node);
        engine.trace("the disk of " + node.name() + " is wiped");
        node.host().wipe();
        node.configure(new SimNode.Startup(initialMembers, mayBootstrap, ""));
        start(node);
    }

    void order(AdminRequest adminRequest) {
        List<SimNode> running = voters.stream()
                .filter(node -> node.log() != null && isManaged(node))
                .toList();
        if (!running.isEmpty()) {
            SimNode node = running.stream().filter(SimNode::leads).findFirst().orElse(random.pick(running));
            group.operators().give(node, adminRequest, Simulation.RECOVERY);
        }
    }

    /** Retries the request, because a crash may have lost it or another one may still be in flight. */
    void repeat(AdminRequest adminRequest, BooleanSupplier done, String otherwise) {
        for (int tries = 0; tries < 3 && !done.getAsBoolean(); tries++) {
            voters.forEach(this::start);
            order(adminRequest);
            holdsWithin(done, Simulation.RECOVERY);
        }
        await(done, otherwise);
    }

    void await(BooleanSupplier holds, String otherwise) {
        if (!holdsWithin(holds, WAIT_TIMEOUTS)) {
            throw Invariant.INCIDENT_FOUND.violatedBy(voters.stream()
                    .map(node -> System.lineSeparator() + "  " + EventFormatter.of(node, engine.now()))
                    .collect(Collectors.joining("", otherwise, "")));
        }
    }

    private boolean holdsWithin(BooleanSupplier holds, int timeouts) {
        for (int waited = 0; waited < timeouts && !holds.getAsBoolean(); waited++) {
            // A group with a periodic timer is never at rest otherwise.
            simulation.holdAppends(waited >= timeouts / 4);
            engine.runFor(timeout);
        }
        simulation.holdAppends(false);
        return holds.getAsBoolean();
    }

    // ---- conditions

    /** Whether the node belongs to the group that the operator's requests are meant for. */
    boolean isManaged(SimNode node) {
        return true;
    }

    boolean isHalted(SimNode node) {
        return node.halted() != null;
    }

    /** Whether all nodes are voters and have applied the leader's whole log, with the same resulting state. */
    boolean isHealthy() {
        SimNode leader = voters.stream()
                .filter(this::isManaged)
                .filter(SimNode::leads)
                .findFirst()
                .orElse(null);
        ReplicatedLog log = leader == null ? null : leader.log();
        Machine<?> expected = leader == null ? null : leader.machine();
        return leader != null
                && log != null
                && expected != null
                && !members().joint()
                && voters.stream().allMatch(node -> {
                    Machine<?> machine = node.machine();
                    return machine != null
                            && members().voters().contains(node.self())
                            && machine.applied().equals(log.last())
                            && machine.chain() == expected.chain()
                            && node.state().equals(leader.state());
                });
    }

    Members members() {
        return voters.stream()
                .filter(this::isManaged)
                .filter(SimNode::leads)
                .map(node -> Objects.requireNonNull(node.log()).members().inForce())
                .findFirst()
                .orElse(Members.NONE);
    }

    static int minorityOf(List<SimNode> nodes) {
        return (nodes.size() - 1) / 2;
    }

    static List<String> names(List<SimNode> nodes) {
        return nodes.stream().map(SimNode::name).sorted().toList();
    }
}
