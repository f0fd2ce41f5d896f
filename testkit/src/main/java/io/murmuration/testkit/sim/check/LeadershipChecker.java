package io.murmuration.testkit.sim.check;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.election.Election;
import io.murmuration.core.election.Role;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Members;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.StalledActors;
import io.murmuration.testkit.sim.profile.FaultProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks when leadership moves, in runs with one kind of fault: soon after the leader stalls, immediately when it shuts
 * down gracefully, and never otherwise. It samples the disks, folds and logs of all nodes four times per T,
 * independently of Election's own stall detection. Not thread-safe.
 */
public final class LeadershipChecker {
    /** Twice the stall timeout of 4 T. */
    private static final int RESIGNS_TIMEOUTS = 8;
    /** A leader resigns after it sees no progress for 4 T. One T less allows for imprecise observation. */
    private static final int STALL_TIMEOUTS_MIN = 3;
    /** A leader starts at most one automatic transfer in 10 T. */
    private static final int COOLDOWN_TIMEOUTS = 10;
    /** A voter waits for the sync in progress, then syncs the new term, and then its vote. */
    private static final int ELECTION_SYNCS = 3;

    private final Subject subject;
    private final @Nullable Fault onlyFault;
    private final StalledActors stalled;
    private final long timeout;
    private final List<Observed> seen = new ArrayList<>();
    private boolean calm;
    /** The leader that is shutting down gracefully and must be replaced immediately. */
    private @Nullable SimNode leaving;

    private long leaderlessSince;
    private boolean leaderless;

    /** The group under observation. */
    public interface Subject {
        SimGroup group();

        List<SimNode> nodes();

        InvariantChecker checker();

        long now();

        /** How much longer than usual every fsync takes, in nanoseconds. */
        long syncDelay();

        void later(long nanos, String what, Runnable act);
    }

    /** Tracks how long pending work has made no progress. */
    private static final class Progress {
        private boolean waits;
        private long reached;
        private long since;
        private long endedAt;
        private long ended;

        void at(long now, boolean more, long index) {
            if (!more || !waits || index != reached) {
                ended = span(now);
                endedAt = now;
                since = now;
            }
            waits = more;
            reached = index;
        }

        long span(long now) {
            return waits ? now - since : 0;
        }

        /** The stall duration that an observer lagging by {@code late} may still see. */
        long believed(long now, long late) {
            return now - endedAt < late ? Math.max(ended, span(now)) : span(now);
        }
    }

    /** The observations of one node. */
    private static final class Observed {
        final Progress disk = new Progress();
        /** The wait of the oldest committed entry for this node's disk. */
        final Progress backlog = new Progress();

        /** When each commit index was reached that this node's disk lacks. */
        final NavigableMap<Long, Long> committedAt = new TreeMap<>();

        final Progress fold = new Progress();
        /** The progress of the commit index while the node is the leader. */
        final Progress commit = new Progress();

        long leadsTerm = -1;
        /** Since when another node could have taken over. */
        long replaceableSince;
        /** Since when another node has applied more. */
        long behindSince;

        long runsSince;

        /** When its stalled Machine was first asked for a dry run, or -1. */
        long dryRunSince = -1;

        long cooldownUntil;
        /** The last term in which it asked another node to campaign. */
        long transferTerm = -1;

        /** The duration of the longest stall. A stalled fold counts only while another node has applied more. */
        long hangs(long log, long now) {
            long told = transferTerm == leadsTerm ? 0 : commit.span(now);
            long folds = Math.min(fold.span(now), now - behindSince);
            return Math.max(Math.max(disk.span(now), log), Math.max(told, folds));
        }
    }

    public LeadershipChecker(Subject subject, @Nullable Fault onlyFault, StalledActors stalled) {
        this.subject = subject;
        this.onlyFault = onlyFault;
        this.stalled = stalled;
        this.timeout = subject.group().electionTimeout().toNanos();
        subject.group().names().forEach(name -> seen.add(new Observed()));
    }

    public void begin() {
        if (onlyFault != null) {
            subject.later(timeout / 4, "", () -> {
                if (!calm) {
                    sample();
                    begin();
                }
            });
        }
    }

    public void calm() {
        calm = true;
    }

    private void sample() {
        subject.nodes().forEach(this::sample);
        subject.nodes().forEach(this::mustNotHang);
        mustNotBeWithoutLeader();
    }

    private void sample(SimNode node) {
        long now = subject.now();
        Observed own = seen.get(node.number());
        Election election = node.election();
        ReplicatedLog log = node.log();
        Machine<?> machine = node.machine();
        if (election == null || log == null || machine == null) {
            own.runsSince = now;
            own.leadsTerm = -1;
            own.disk.at(now, false, 0);
            own.backlog.at(now, false, 0);
            own.committedAt.clear();
            own.fold.at(now, false, 0);
            own.commit.at(now, false, 0);
            return;
        }
        long term = leads(node) ? election.view(node.nanos()).term() : -1;
        own.disk.at(now, node.disk().unsynced() > 0, node.disk().durable());
        own.committedAt.putIfAbsent(log.commit(), now);
        own.committedAt.headMap(log.durable(), true).clear();
        Map.Entry<Long, Long> oldest = own.committedAt.firstEntry();
        own.backlog.at(now, oldest != null, oldest == null ? 0 : oldest.getKey());
        own.backlog.since = oldest == null ? now : oldest.getValue();
        own.fold.at(
                now, log.commit() > machine.applied().index(), machine.applied().index());
        own.commit.at(now, term >= 0 && term == own.leadsTerm && log.last().index() > log.commit(), log.commit());
        own.leadsTerm = term;
    }

    private static boolean leads(SimNode node) {
        Election election = node.election();
        return election != null && election.view(node.nanos()).role() == Role.LEADER;
    }

    private void mustNotHang(SimNode node) {
        long now = subject.now();
        Observed own = seen.get(node.number());
        List<SimNode> healthy = healthyOthers(node);
        if (own.leadsTerm < 0 || now < own.cooldownUntil || !isQuorum(node, healthy)) {
            own.replaceableSince = now;
        }
        if (healthy.stream().noneMatch(other -> applied(other) > applied(node))) {
            own.behindSince = now;
        }
        long log = stalled.span(node, ActorKind.LOG, now);
        if (stalled.rest(node, ActorKind.MACHINE, now) == 0 || own.leadsTerm < 0) {
            own.dryRunSince = -1;
        }
        long dryRun =
                own.dryRunSince < 0 ? 0 : Math.min(now - own.dryRunSince, stalled.span(node, ActorKind.MACHINE, now));
        long hangs = Math.min(Math.max(own.hangs(log, now), dryRun), now - own.replaceableSince);
        if (hangs > RESIGNS_TIMEOUTS * timeout + timeout / 2) {
            throw Invariant.PROMPT_RESIGNATION.violatedBy(
                    node.name() + " is still the leader, although for " + hangs / FaultProfile.MILLI + " ms "
                            + what(own, log, now) + ", and " + names(healthy) + " are healthy.");
        }
    }

    /** Nothing is appended until the dry run ends, so the stall counts although no other node has applied more. */
    void awaitsDryRun(SimNode node) {
        Observed own = seen.get(node.number());
        if (own.dryRunSince < 0 && stalled.rest(node, ActorKind.MACHINE, subject.now()) > 0) {
            own.dryRunSince = subject.now();
        }
    }

    private static String what(Observed own, long log, long now) {
        if (log > 0) {
            return "its Log has processed no message";
        }
        return own.disk.span(now) > 0
                ? "its disk has completed no fsync"
                : own.fold.span(now) > 0 ? "it has applied nothing" : "it has committed nothing";
    }

    private List<SimNode> healthyOthers(SimNode node) {
        long now = subject.now();
        return subject.nodes().stream()
                .filter(other -> other != node && other.election() != null)
                .filter(other -> !stalled.any(other, now))
                .filter(other -> seen.get(other.number()).disk.span(now) < timeout)
                .toList();
    }

    /** Whether the given nodes form a quorum. */
    private boolean isQuorum(SimNode node, List<SimNode> some) {
        Members members = subject.checker().configurations().of(node);
        return ConfigurationTracker.survives(
                members, voter -> some.stream().anyMatch(other -> voter.equals(other.self())));
    }

    private static long applied(SimNode node) {
        Machine<?> machine = node.machine();
        return machine == null ? 0 : machine.applied().index();
    }

    private static List<String> names(List<SimNode> nodes) {
        return nodes.stream().map(SimNode::name).toList();
    }

    /** A leader asks another node to campaign, or first lets it catch up. */
    void handsOver(SimNode node) {
        long now = subject.now();
        Observed own = seen.get(node.number());
        if (onlyFault == null || onlyFault == Fault.RETIREMENT || calm) {
            return;
        }
        long written = Math.max(own.disk.believed(now, timeout), stalled.apparent(node, ActorKind.STORE, now));
        long folded = Math.max(own.fold.believed(now, timeout), stalled.apparent(node, ActorKind.MACHINE, now));
        long heard = Math.max(own.commit.believed(now, timeout), stalled.apparent(node, ActorKind.LOG, now));
        long longestStall = Math.max(Math.max(written, own.backlog.believed(now, timeout)), Math.max(folded, heard));
        if (now >= own.cooldownUntil && longestStall < STALL_TIMEOUTS_MIN * timeout) {
            throw Invariant.STEADY_LEADER.violatedBy(
                    node.name() + " started a leadership transfer, but its longest stall lasted only "
                            + longestStall / FaultProfile.MILLI + " ms.");
        }
        if (now >= own.cooldownUntil) {
            own.cooldownUntil = now + COOLDOWN_TIMEOUTS * timeout;
        }
        own.transferTerm = own.leadsTerm;
    }

    // ---- graceful shutdown

    /** A process begins a graceful shutdown. */
    public void retires(SimNode node) {
        long now = subject.now();
        boolean steady = onlyFault == Fault.RETIREMENT
                && leaving == null
                && leads(node)
                && seen.stream().allMatch(each -> now - each.runsSince > 4 * timeout)
                && subject.nodes().stream().allMatch(each -> each.election() != null)
                && isQuorum(node, healthyOthers(node));
        if (steady) {
            leaving = node;
            leaderless = false;
        }
    }

    /** The process has ended. */
    public void stopped(SimNode node) {
        if (node == leaving && !leaderless) {
            markLeaderless();
        }
    }

    private void markLeaderless() {
        leaderless = true;
        leaderlessSince = subject.now();
    }

    void became(SimNode node, Role role) {
        if (node == leaving && role != Role.LEADER && !leaderless) {
            markLeaderless();
        } else if (node != leaving && role == Role.LEADER) {
            mustNotBeWithoutLeader();
            leaving = null;
        }
    }

    private void mustNotBeWithoutLeader() {
        SimNode gone = leaving;
        if (gone != null
                && leaderless
                && subject.now() - leaderlessSince > timeout + ELECTION_SYNCS * subject.syncDelay()) {
            throw Invariant.GENTLE_RETIREMENT.violatedBy(
                    gone.name() + " shut down gracefully, but the group has had no leader for "
                            + (subject.now() - leaderlessSince) / FaultProfile.MILLI + " ms.");
        }
    }
}
