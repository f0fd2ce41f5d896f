package io.murmuration.testkit.sim.random;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.client.HashCollector;
import io.murmuration.core.election.Election;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.time.Fitness;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.check.SameOnAllReplicas;
import io.murmuration.testkit.sim.disk.SimTableDisk;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.engine.ViolationReports;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Checks liveness: after the faults end, every group must recover within a bounded time. */
final class RecoveryChecker {
    private static final int TRIES_MAX = 12;
    /** The first comparison may find a member that is still starting. */
    private static final int COMPARISONS_UNDER_LOAD_MAX = 2;
    /**
     * A priority transfer needs a target that has been caught up for 2 T, and happens at most once in 10 T. That
     * interval doubles with each failed transfer.
     */
    private static final int PREFERENCE_TIMEOUTS = 25;

    private static final long LONG_REPLAY_BYTES = 100L << 20;

    private final Simulation simulation;
    private final SimEngine engine;
    private final RunningGroup group;
    private final long timeout;
    /** How long the faults lasted, in nanoseconds. */
    private final long faults;

    private RecoveryChecker(Simulation simulation, RunningGroup group, long faults) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.group = group;
        this.timeout = group.group().electionTimeout().toNanos();
        this.faults = faults;
    }

    /** Ends the faults and checks that each group recovers. */
    static void demand(Simulation simulation) {
        SimEngine engine = simulation.engine();
        long faults = engine.now();
        simulation.calm();
        engine.runUntil(Math.max(engine.now(), engine.settled()));
        for (RunningGroup group : simulation.groups()) {
            try {
                new RecoveryChecker(simulation, group, faults).demand();
            } catch (Violation violation) {
                throw simulation.several()
                        ? ViolationReports.inGroup(group.group().name(), violation)
                        : violation;
            }
        }
    }

    /** A replica with a corrupt journal stays down, and its gateway refuses every request. */
    private boolean allServe() {
        return group.nodes().stream()
                .allMatch(node ->
                        (node.serves() && !node.isAboutToStop()) || node.disk().damaged());
    }

    private void demand() {
        await(this::allServe, "a group that was stopped does not start again");
        await(() -> healthy().stream().anyMatch(SimNode::leads), "there is no leader");
        await(() -> group.operators().open() == 0, "admin requests are still in flight");
        await(() -> members().outgoing().isEmpty(), "a membership change is not finished");
        if (simulation.profile().has(Fault.CHANGE_MEMBERS)) {
            replaceLost();
        }
        awaitActivations();
        compare(COMPARISONS_UNDER_LOAD_MAX);
        group.clients().close();
        await(() -> group.clients().open() == 0, "calls are still in flight");
        await(this::allServe, "a replica that was stopped is not started");
        allowLongReplays();
        if (group.equals(simulation.groups().get(0))) {
            simulation.holds().demand();
        }
        purge();
        if (sessionsEnd()) {
            // A command that was sent twice in an expired session has an unknown outcome. None may be refused.
            lastCalls(call -> call.command == null || call.status != SimCall.Status.FAILED);
        }
        awaitDiskLevels();
        lastCalls(call -> call.status == SimCall.Status.OK && !FillingVolumes.refused(call));
        simulation.projections().demand();
        retryTimers();
        IndexRecovery.demand(engine, group, this::awaitHealthy);
        simulation.holdAppends(true);
        await(this::caughtUp, "not all replicas have applied the same entries");
        equal();
        compare(1);
        simulation.holdAppends(false);
        new IdleGroupChecker(simulation, group, awaitHealthy()).demand();
        if (group.group().hasTable()) {
            awaitHealthy().forEach(this::requireNoLeak);
        }
        await(this::removedNodesKnow, "a removed node does not report its removal");
        if (simulation.profile().has(Fault.PRIORITIES)) {
            // A node that has stalled as a leader claims no leadership for a while.
            boolean unfit = healthy().stream().anyMatch(node -> {
                Election election = node.election();
                return election != null && election.view(node.nanos()).whyUnfit() != null;
            });
            long waitMax = (PREFERENCE_TIMEOUTS + (unfit ? Fitness.UNFIT_TIMEOUTS : 0)) * timeout + 2 * faults;
            for (long waited = 0; waited < waitMax && !preferredLeads(); waited += timeout) {
                engine.runFor(timeout);
            }
            require(preferredLeads(), "no voter with the highest priority is leader after " + waitMax / timeout + " T");
        }
    }

    private void awaitActivations() {
        await(() -> members().featureLevel() >= FeatureLevel.FLOOR, "the floor is not activated");
        int version = group.machine(group.nodes().get(0)).options().version();
        // A member with a lost disk never confirms, so it blocks any later activation until it is replaced.
        await(
                () -> (members().featureLevel() == FeatureLevel.LATEST
                                && members().machineVersion() == version)
                        || healthy().size() < members().everyone().count(),
                "the feature level or the machine version is not activated");
    }

    /**
     * After a hung fold, a member may have hundreds of megabytes to read from its journal, which takes longer than a
     * call waits. This wait and the last read's timeout together make up the time that a node has to serve reads.
     */
    private void allowLongReplays() {
        for (int waited = SimClients.CALL_TIMEOUTS;
                waited < Simulation.RECOVERY && healthy().stream().anyMatch(this::hasLongReplay);
                waited++) {
            engine.runFor(timeout);
        }
    }

    private boolean hasLongReplay(SimNode node) {
        ReplicatedLog log = node.log();
        Machine<?> machine = node.machine();
        return log != null
                && machine != null
                && (log.commit() - machine.applied().index()) * simulation.profile().weight > LONG_REPLAY_BYTES;
    }

    /** A member repeats a lost announcement of its disk space when it next receives entries. */
    private void awaitDiskLevels() {
        if (group.nodes().get(0).host().volume().isLimited()) {
            engine.runFor(Simulation.RECOVERY * timeout);
            lastCalls(call -> call.command == null || call.status != SimCall.Status.FAILED);
        }
    }

    /** A served snapshot stays open until no node has asked for it for a while. */
    private void requireNoLeak(SimNode node) {
        for (int waited = 0; ; waited++) {
            String leak = node.disk().tables().leak(true);
            if (leak == null) {
                return;
            }
            if (waited == SimTableDisk.RELEASE_TIMEOUTS) {
                throw Invariant.TABLE_BOUNDED.violatedBy(node.name() + " keeps " + leak + ".");
            }
            engine.runFor(timeout);
        }
    }

    /** The last release reads all timers. */
    private void retryTimers() {
        SimNode node = awaitHealthy().get(0);
        if (group.checker().managed().setAside(node, true) > 0) {
            group.clients().retryTimers(node);
            await(() -> group.checker().managed().setAside(node, false) == 0, "timers stay set aside after a retry");
            await(() -> group.clients().open() == 0, "calls are still in flight");
        }
    }

    /** Submits a command and a read on each member, and a command on each other node, and checks the outcomes. */
    private void lastCalls(Predicate<SimCall> expected) {
        List<SimNode> members = awaitHealthy();
        List<SimCall> history = group.clients().history();
        int before = history.size();
        group.clients().lastCalls(members);
        group.clients().lastCommands(nonMembers());
        await(() -> group.clients().open() == 0, "calls are still in flight");
        for (SimCall call : history.subList(before, history.size())) {
            require(
                    expected.test(call),
                    call + " on " + call.node + " ended " + call.status + " (" + call.answer
                            + ") although all faults have ended");
        }
    }

    /** Requires a purge to succeed if all members are healthy, in runs that purge. */
    private void purge() {
        SimPurges purges = group.purges();
        if (purges == null) {
            return;
        }
        engine.runFor(purges.busyNanos());
        List<SimNode> members = awaitHealthy();
        if (members.size() == members().everyone().count()) {
            List<String> failures = new ArrayList<>();
            // An abandoned transfer keeps its snapshot open for a while.
            int timeouts = 2 * SimTableDisk.RELEASE_TIMEOUTS;
            purges.start(members.get(members.size() - 1), timeouts * timeout, failures::add);
            for (int waited = 0; failures.isEmpty() && waited < 2 * timeouts; waited++) {
                engine.runFor(timeout);
            }
            require(failures.equals(List.of("")), "a purge ended with " + failures + " although all faults have ended");
        }
    }

    /** Requires a hash from every healthy member, in runs that compare states. */
    private void compare(int triesMax) {
        StateComparisons comparisons = group.comparisons();
        boolean waited = false;
        for (int tries = 1; comparisons != null; tries++) {
            // A gateway learns the group's id shortly after its replica has started.
            engine.runFor(timeout);
            List<SimNode> members = awaitHealthy();
            boolean wasRestarting = isAnyRestarting();
            List<HashCollector.Result> results = new ArrayList<>();
            comparisons.start(members.get(members.size() - 1), (Simulation.RECOVERY - 2) * timeout, results::add);
            await(() -> !results.isEmpty(), "a comparison of states is still in flight");
            HashCollector.Result result = results.get(0);
            if (healthy().stream()
                    .filter(members::contains)
                    .map(SimNode::name)
                    .allMatch(result.hashes()::containsKey)) {
                return;
            }
            if (tries >= triesMax && !waited && (wasRestarting || isAnyRestarting())) {
                // A replica that is still restarting declines at once, so the tries have given it almost no time.
                waited = true;
                await(() -> !isAnyRestarting(), "a replica has not restarted");
                continue;
            }
            require(
                    tries < triesMax,
                    "a comparison of states ended with " + result + " although all faults have ended");
        }
    }

    private boolean isAnyRestarting() {
        return healthy().stream().anyMatch(node -> node.machine() == null);
    }

    private boolean removedNodesKnow() {
        return nonMembers().stream()
                .map(SimNode::log)
                .allMatch(log -> log == null || log.members().whyOutside() != null);
    }

    /** Whether no healthy voter has a higher priority than the leader. */
    private boolean preferredLeads() {
        Members members = members();
        int highest = healthy().stream()
                .filter(node -> members.voters().contains(node.self()))
                .mapToInt(simulation.leadership()::priority)
                .max()
                .orElse(0);
        return healthy().stream()
                .anyMatch(node -> node.leads() && simulation.leadership().priority(node) >= highest);
    }

    private boolean sessionsEnd() {
        return simulation.profile().has(Fault.FEW_SESSIONS)
                || simulation.profile().limits.machine().sessions().idle().compareTo(Sessions.Bounds.DEFAULT.idle())
                        < 0;
    }

    /**
     * Replaces every member that has lost its disk with the node that now has its name. The leader declines while it is
     * busy with an automatic replacement or an earlier admin request, so the request is retried.
     */
    private void replaceLost() {
        group.nodes().stream().filter(SimNode::lost).forEach(this::replaceDisk);
        engine.runFor(2 * timeout);
        for (SimNode node : group.nodes()) {
            for (int tries = 1; lost(node); tries++) {
                boolean votes =
                        members().voters().stream().anyMatch(peer -> peer.node().equals(node.name()));
                AdminRequest adminRequest = votes
                        ? new AdminRequest.ReplaceMember(node.name())
                        : new AdminRequest.AddMembers(List.of(node.name()));
                group.operators().give(awaitHealthy().get(0), adminRequest, Simulation.RECOVERY - 2);
                await(() -> group.operators().open() == 0, "an admin request is still in flight");
                SimCall ended = Objects.requireNonNull(group.operators().last());
                require(
                        ended.status == SimCall.Status.OK || tries < TRIES_MAX,
                        ended + " ended " + ended.status + " (" + ended.answer + ") although all faults have ended");
                engine.runFor(2 * timeout);
            }
        }
        await(() -> members().outgoing().isEmpty(), "a membership change is not finished");
    }

    /** Gives the node an empty disk if its disk is corrupt. */
    private void replaceDisk(SimNode node) {
        if (node.disk().damaged()) {
            simulation.kill(node, "its disk is replaced", FaultProfile.MILLI);
            node.host().wipe();
        }
    }

    private boolean lost(SimNode node) {
        return members().everyone().anyMatch(peer -> peer.node().equals(node.name()) && !peer.equals(node.self()));
    }

    /** Returns the leader's configuration, or no members if there is no leader. */
    private Members members() {
        return group.nodes().stream()
                .filter(SimNode::leads)
                .max(Comparator.comparingLong(
                        node -> Objects.requireNonNull(node.log()).fence()))
                .map(node -> group.checker().configurations().of(node))
                .orElse(Members.NONE);
    }

    /** Returns the members that have their disks. A wiped or corrupt one waits until it is replaced. */
    private List<SimNode> healthy() {
        Members members = members();
        return group.nodes().stream()
                .filter(node -> !node.lost())
                .filter(node -> members.everyone().anyMatch(peer -> peer.equals(node.self())))
                .toList();
    }

    /** Waits for a leader first: none is known during a leadership transfer, and a check of no members would pass. */
    private List<SimNode> awaitHealthy() {
        await(() -> !healthy().isEmpty(), "there is no leader");
        return healthy();
    }

    /** Returns the non-members whose disks are not corrupt. They forward commands to the members. */
    private List<SimNode> nonMembers() {
        List<SimNode> healthy = healthy();
        return group.nodes().stream()
                .filter(node -> !healthy.contains(node) && !node.disk().damaged())
                .toList();
    }

    /** Whether every healthy member has applied the longest log. */
    private boolean caughtUp() {
        long highest = healthy().stream().mapToLong(RecoveryChecker::last).max().orElse(0);
        return !healthy().isEmpty()
                && healthy().stream().allMatch(node -> {
                    Machine<?> machine = node.machine();
                    return machine != null && machine.applied().index() == highest;
                });
    }

    private static long last(SimNode node) {
        ReplicatedLog log = node.log();
        return log == null ? 0 : log.last().index();
    }

    /** Checks that the state, log time, outcome hash and sessions are the same on all healthy members. */
    private void equal() {
        Machine<?> first = null;
        Object firstState = null;
        for (SimNode node : healthy()) {
            Machine<?> own = Objects.requireNonNull(node.machine());
            first = first == null ? own : first;
            Object state = node.state();
            firstState = firstState == null ? state : firstState;
            group.group().codec().requireSnapshot(state);
            requireEqual(node, "state", state, firstState);
            requireEqual(node, "time", own.time(), first.time());
            requireEqual(node, "outcome hash", own.chain(), first.chain());
            requireEqual(
                    node,
                    "sessions",
                    SameOnAllReplicas.of(
                            own.sessions().table(), first.sessions().table(), node),
                    SameOnAllReplicas.of(
                            first.sessions().table(), own.sessions().table(), node));
            requireEqual(
                    node,
                    "idempotency keys",
                    SameOnAllReplicas.of(node.managed().keys(), group.group()),
                    SameOnAllReplicas.of(healthy().get(0).managed().keys(), group.group()));
        }
    }

    private void requireEqual(SimNode node, String what, Object own, Object other) {
        require(own.equals(other), "the " + what + " of " + node.name() + " differs: " + own + " instead of " + other);
    }

    /** Runs until the condition holds, for at most {@link Simulation#RECOVERY} election timeouts. */
    private void await(BooleanSupplier holds, String otherwise) {
        for (int waited = 0; waited < 2 * Simulation.RECOVERY && !holds.getAsBoolean(); waited++) {
            engine.runFor(timeout / 2);
        }
        require(
                holds.getAsBoolean(),
                otherwise + " " + Simulation.RECOVERY + " election timeouts after the last fault");
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw violated(otherwise);
        }
    }

    private Violation violated(String what) {
        StringBuilder nodes = new StringBuilder(what);
        for (SimNode node : group.nodes()) {
            nodes.append(System.lineSeparator()).append("  ").append(EventFormatter.of(node, engine.now()));
        }
        return Invariant.LIVENESS.violatedBy(nodes.toString());
    }
}
