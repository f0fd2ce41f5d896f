package io.murmuration.testkit.sim.availability;

import io.murmuration.NotAppliedException;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.log.LogView;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Members;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.check.ConfigurationTracker;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which callers must be served, and checks their calls. It judges from the simulated faults and the replicas'
 * indices, never from what a node believes about the others. Not thread-safe.
 */
public final class AvailabilityChecker {
    /** The election timeouts within which a call is answered during lasting faults. */
    static final int FAULT_TIMEOUTS = 10;

    private static final int PLANNED_TIMEOUTS = 2;

    /** A refusal after this part of the timeout is the timeout under another name. */
    private static final double EARLY = 0.99;

    private final SimEngine engine;
    private final Deployment deployment;
    private final boolean planned;

    /** By the replica at a caller's node: since when its calls must be answered. */
    private final Map<SimNode, Long> coveredSince = new HashMap<>();

    /** By group: the commit index at the last sample, which a caught-up replica has applied. */
    private final Map<EngineGroup, Long> committed = new HashMap<>();

    /** By leader: since when it has been part of a healthy majority. */
    private final Map<SimNode, Long> leadsSince = new HashMap<>();

    private final BitSet ready = new BitSet();
    private final BitSet stopping = new BitSet();

    AvailabilityChecker(SimEngine engine, Deployment deployment) {
        this.engine = engine;
        this.deployment = deployment;
        this.planned = engine.profile().has(Fault.PLANNED_WORK);
    }

    /** Checks a call that needs the groups of these replicas, on their node. {@code failure} is null on success. */
    public void ended(
            List<SimNode> replicas, Object call, long calledAt, long timeoutNanos, @Nullable Throwable failure) {
        if (engine.isCalm()
                || replicas.stream().anyMatch(each -> calledAt < coveredSince.getOrDefault(each, Long.MAX_VALUE))) {
            return;
        }
        SimNode node = replicas.get(0);
        long timeout = node.group().electionTimeout().toNanos();
        long limit = (planned ? PLANNED_TIMEOUTS : FAULT_TIMEOUTS) * timeout;
        long took = engine.now() - calledAt;
        boolean answered = failure == null || (isRefusal(failure) && took < timeoutNanos * EARLY);
        if (took > limit || (!answered && timeoutNanos >= limit)) {
            throw (planned ? Invariant.NO_PLANNED_OUTAGE : Invariant.AVAILABLE)
                    .violatedBy(String.format(
                            Locale.ROOT,
                            "%s (%s) began at %s s, and %s after %.1f election timeouts.",
                            call,
                            node.label(),
                            EventFormatter.seconds(calledAt),
                            failure == null ? "was answered" : "failed with \"" + failure.getMessage() + "\"",
                            (double) took / timeout));
        }
    }

    /**
     * Whether the application or a limit has refused the call, which is no outage. A full log is one, and
     * {@link #requireRoomInLog} reports it.
     */
    private static boolean isRefusal(@Nullable Throwable failure) {
        return failure instanceof NotAppliedException.Rejected
                || failure instanceof NotAppliedException.Overloaded
                || failure instanceof NotAppliedException.TooLarge
                || failure instanceof NotAppliedException.QueryFailed
                || failure instanceof NotAppliedException.Unsupported;
    }

    /** Whether a call here may take any time. It should give up early, or all callers would soon wait here. */
    public boolean exempts(SimNode node) {
        return !engine.isCalm() && !coveredSince.containsKey(node);
    }

    /** A read function needs the node's own state, so it needs a member that gets the log from any leader. */
    public boolean servesReadFunctions(SimNode node) {
        EngineGroup group = deployment.groups().get(node.place());
        return !engine.disks().isSlow(node, engine.now())
                && members(group).voters().contains(node.self())
                && group.nodes().stream().allMatch(other -> isLinked(node, other));
    }

    /** The time for the calls starts again with each fault. */
    void faultBegins() {
        coveredSince.replaceAll((node, since) -> engine.now());
    }

    void stops(int host) {
        stopping.set(host);
        ready.clear(host);
        coveredSince.keySet().removeIf(node -> node.number() == host);
    }

    void started(int host) {
        stopping.clear(host);
    }

    boolean allGroupsTolerateALoss() {
        return deployment.groups().stream()
                .allMatch(group -> members(group).voters().size() >= 3);
    }

    boolean isReady(int host) {
        return ready.get(host);
    }

    /** Updates which callers are covered. Called at least once per election timeout. */
    void sample() {
        for (SimNode node : deployment.groups().get(0).nodes()) {
            int host = node.number();
            if (node.up() && !stopping.get(host) && !ready.get(host) && deployment.isReady(host)) {
                ready.set(host, deployment.groups().stream().allMatch(group -> hasStarted(group, host)));
            }
        }
        for (EngineGroup group : deployment.groups()) {
            List<SimNode> serving = planned ? group.nodes() : inMajorities(group);
            for (SimNode node : group.nodes()) {
                if (ready.get(node.number()) && serving.stream().anyMatch(member -> isLinked(node, member))) {
                    coveredSince.putIfAbsent(node, engine.now());
                } else {
                    coveredSince.remove(node);
                }
            }
            requireRoomInLog(group, planned ? inMajorities(group) : serving);
            committed.put(group, group.checker().committed());
        }
    }

    /** A refusal for a full log is an outage, even if the caller gives up early or its retry succeeds. */
    private void requireRoomInLog(EngineGroup group, List<SimNode> healthy) {
        for (SimNode node : group.nodes()) {
            ReplicatedLog log = node.log();
            LogView.Leading leading = log == null || !healthy.contains(node)
                    ? null
                    : log.view(node.nanos()).leading();
            if (leading == null) {
                leadsSince.remove(node);
                continue;
            }
            long settled = engine.now()
                    - leadsSince.computeIfAbsent(node, first -> engine.now())
                    - PLANNED_TIMEOUTS * engine.profile().timeout;
            if (leading.refused() >= 0 && leading.refused() < settled) {
                throw Invariant.AVAILABLE.violatedBy(
                        node.label() + " leads a healthy majority, but has refused commands because its log was full.");
            }
        }
    }

    private boolean hasStarted(EngineGroup group, int host) {
        SimNode node = group.nodes().get(host);
        return committed.getOrDefault(group, 0L) > 0
                && (!members(group).votingNodes().contains(node.name()) || isCaughtUp(group, node));
    }

    private boolean isCaughtUp(EngineGroup group, SimNode node) {
        Machine<?> machine = node.machine();
        return machine != null
                && machine.applied().index() >= committed.getOrDefault(group, 0L)
                && engine.stalled().rest(node, ActorKind.MACHINE, engine.now()) < engine.profile().timeout / 4;
    }

    /** The members of every majority of healthy, caught-up voters with healthy links between them. */
    private List<SimNode> inMajorities(EngineGroup group) {
        Members members = members(group);
        List<SimNode> healthy = group.nodes().stream()
                .filter(node -> isCaughtUp(group, node) && !engine.disks().isSlow(node, engine.now()))
                .filter(node -> members.votingNodes().contains(node.name()))
                .toList();
        Set<SimNode> found = new LinkedHashSet<>();
        for (long mask = 1; mask < 1L << healthy.size(); mask++) {
            List<SimNode> some = BitSet.valueOf(new long[] {mask}).stream()
                    .mapToObj(healthy::get)
                    .toList();
            if (ConfigurationTracker.survives(members, peer -> some.contains(group.node(peer.node())))
                    && some.stream().allMatch(one -> some.stream().allMatch(other -> isLinked(one, other)))) {
                found.addAll(some);
            }
        }
        return List.copyOf(found);
    }

    private boolean isLinked(SimNode one, SimNode other) {
        return engine.network().isHealthy(one.number(), other.number(), engine.now());
    }

    /** The configuration in the most up-to-date log. */
    private static Members members(EngineGroup group) {
        return group.nodes().stream()
                .flatMap(node -> Stream.ofNullable(node.log()))
                .reduce((one, other) -> one.last().atLeastAsUpToDateAs(other.last()) ? one : other)
                .map(log -> log.members().inForce())
                .orElse(Members.NONE);
    }
}
