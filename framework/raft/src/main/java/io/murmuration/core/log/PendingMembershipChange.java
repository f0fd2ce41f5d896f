package io.murmuration.core.log;

import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.admin.AdminRequest.ReplaceMember;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state of one membership change: its target, the incarnations of the joining nodes, and their progress.
 * {@link MembershipCoordinator} performs the steps. Not thread-safe.
 */
final class PendingMembershipChange {
    final TargetConfiguration goal;
    /** The configuration when the request arrived. */
    final Members origin;
    /** The joining nodes that have reported their incarnation, by name. */
    final TreeMap<String, Peer> met = new TreeMap<>();
    /** The group ids of nodes that belong to another group, by name. */
    final TreeMap<String, UUID> foreignNodes = new TreeMap<>();
    /** Why the change has failed, or null. */
    @Nullable
    String failure;

    /** The learners that the {@link LearnerReleaseCheck} waits for. */
    List<Peer> checking = List.of();

    private final LearnerCatchUp catchUp;
    private final long timeout;
    private final long beganAt;
    /** The unresponsive nodes among the new voters, if the others are not a majority. */
    private List<String> silent = List.of();

    private long silentSince = Deadline.NEVER;

    PendingMembershipChange(TargetConfiguration goal, Members origin, long timeout, long now) {
        this.goal = goal;
        this.origin = origin;
        this.timeout = timeout;
        this.beganAt = now;
        this.catchUp = new LearnerCatchUp(timeout);
    }

    /** Creates a change that replaces a lost disk with the incarnation that now answers under its name. */
    static PendingMembershipChange replacing(Peer successor, Members origin, long timeout, long now) {
        TargetConfiguration goal =
                Objects.requireNonNull(TargetConfiguration.of(new ReplaceMember(successor.node()), origin));
        PendingMembershipChange begun = new PendingMembershipChange(goal, origin, timeout, now);
        begun.met.put(successor.node(), successor);
        return begun;
    }

    /** The joining nodes that have not reported their incarnation yet. */
    List<String> missing() {
        return goal.joining().stream().filter(name -> !met.containsKey(name)).toList();
    }

    /** Whether the voters have changed since the request, after which the change cannot be canceled. */
    boolean isDecided(Members members) {
        return members.joint() || !members.voters().equals(origin.voters());
    }

    /** Cancels the change in favor of another request. */
    void withdraw(TargetConfiguration other) {
        failure = failure == null ? "The change was canceled by the request to " + other.what() + "." : failure;
    }

    /** Fails the change if the missing nodes have not answered within the timeout. */
    void checkTimeout(long limit, long now) {
        if (now - beganAt >= limit) {
            String foreignNode = foreignNode();
            failure = foreignNode != null
                    ? foreignNode + " Then retry."
                    : String.format(
                            Locale.ROOT,
                            "%s did not answer the request to join within %.1f s. Start this group there, check that"
                                    + " murmuration.addresses or the cluster provides its address, then retry.",
                            TargetConfiguration.list(missing()),
                            (now - beganAt) / 1e9);
        }
    }

    /** Describes a missing node that belongs to another group; null if there is none. */
    private @Nullable String foreignNode() {
        return missing().stream()
                .filter(foreignNodes::containsKey)
                .findFirst()
                .map(node -> describeForeign(node, Objects.requireNonNull(foreignNodes.get(node)))
                        + Remedy.thenRestart(node) + " Its murmuration.members must name members of this group.")
                .orElse(null);
    }

    private static String describeForeign(String node, UUID group) {
        return RestorePoint.isUnstarted(group)
                ? node + " holds a restored backup, from which only a new group can start. To discard it, "
                        + Remedy.forceErase(node) + "."
                : node + " belongs to another group of this name, " + group
                        + ", probably because it bootstrapped or restored its own." + Remedy.giveUp(node);
    }

    /** The final configuration. Requires that no node is missing. */
    Members target(Members members) {
        List<Peer> voters = new ArrayList<>();
        for (String name : goal.voters()) {
            Peer joining = met.get(name);
            voters.add(joining != null ? joining : voter(members, name));
        }
        List<Peer> learners = members.learners().stream()
                .filter(peer -> goal.learners().contains(peer.node()))
                .toList();
        return members.then(voters, List.of(), learners);
    }

    /** The target's voters that do not vote yet. */
    static List<Peer> newcomers(Members members, Members target) {
        return target.voters().stream()
                .filter(peer -> !members.voters().contains(peer))
                .toList();
    }

    /** The same voters, with the new nodes as learners. They replace any learners of the same name. */
    static Members withLearners(Members members, List<Peer> newcomers) {
        List<Peer> learners = new ArrayList<>(newcomers);
        for (Peer learner : members.learners()) {
            if (newcomers.stream().noneMatch(newer -> newer.node().equals(learner.node()))) {
                learners.add(learner);
            }
        }
        return members.then(members.voters(), List.of(), learners);
    }

    /** Whether all new nodes have announced the active machine version. Fails the change if one is older. */
    boolean implement(int active, List<Peer> newcomers, Function<Peer, OptionalInt> versionOf) {
        boolean all = true;
        for (Peer peer : newcomers) {
            OptionalInt version = versionOf.apply(peer);
            if (version.isPresent() && version.getAsInt() < active && failure == null) {
                failure = peer.node() + " has a state machine of version " + version.getAsInt()
                        + ", but the group has activated machine version " + active + ". Deploy a release with version "
                        + active + " or higher there, then retry.";
            }
            all &= version.orElse(0) >= active;
        }
        return all;
    }

    /** Whether all new nodes are ready to vote. Fails the change if one must be dropped. */
    boolean caughtUp(List<Peer> newcomers, Replication replication, long commit, long end, long now) {
        boolean all = true;
        for (Peer peer : newcomers) {
            Progress learner = replication.progress(peer);
            // A quiescent group sends nothing to learners, but wakes when a learner's node falls silent.
            long silence = replication.silence(peer, now);
            boolean ready = learner != null && catchUp.ready(learner, silence, commit, end, now);
            if (learner != null && !ready && failure == null) {
                failure = catchUp.whyDropped(learner, silence, end, now);
            }
            all &= ready;
        }
        return all;
    }

    /**
     * Whether a majority of the new voters is responsive; otherwise the change would stall the group. They get a grace
     * period to reply to a new leader or to reconnect, after which the change fails.
     */
    boolean canDecide(Members target, Peer self, Replication replication, long now) {
        List<String> missing = target.voters().stream()
                .filter(peer -> !peer.equals(self) && !replication.answers(peer, now))
                .map(Peer::node)
                .toList();
        if (2 * missing.size() < target.voters().size()) {
            silent = List.of();
            silentSince = Deadline.NEVER;
            return true;
        }
        silent = missing;
        silentSince = silentSince == Deadline.NEVER ? now : silentSince;
        if (failure == null && now - silentSince >= LearnerCatchUp.READY_TIMEOUTS * timeout) {
            failure = "The new voters would be " + TargetConfiguration.list(goal.voters()) + ", but these are"
                    + " unreachable: "
                    + TargetConfiguration.list(missing)
                    + ". The group would have no quorum. Start them or choose other nodes, then retry.";
        }
        return false;
    }

    /** Describes what the change waits for while no configuration entry is uncommitted. */
    String how(Replication replication, long end) {
        if (failure != null) {
            return "The change is being aborted: " + failure;
        }
        String foreignNode = foreignNode();
        if (foreignNode != null) {
            return foreignNode;
        }
        if (!missing().isEmpty()) {
            return "Waiting for a reply from " + TargetConfiguration.list(missing()) + ", which must start this group.";
        }
        if (!silent.isEmpty()) {
            return "Waiting for a majority of the new voters to answer; unreachable: "
                    + TargetConfiguration.list(silent) + ".";
        }
        if (!checking.isEmpty()) {
            return "Waiting for " + TargetConfiguration.list(TargetConfiguration.names(checking))
                    + " to check that the release there can read the group's data.";
        }
        List<String> learners = new ArrayList<>();
        for (Peer peer : met.values()) {
            Progress learner = replication.progress(peer);
            if (learner != null) {
                learners.add(catchUp.how(learner, end));
            }
        }
        return "Waiting for the learners to catch up: " + String.join("; ", learners) + ".";
    }

    /** Describes what an uncommitted configuration entry waits for. */
    static String waits(Members members, long index) {
        String holds = String.format(Locale.ROOT, " to store index %,d.", index);
        return members.joint()
                ? "Waiting for a majority of the new members ("
                        + TargetConfiguration.list(TargetConfiguration.names(members.voters()))
                        + ") and a majority of the old ("
                        + TargetConfiguration.list(TargetConfiguration.names(members.outgoing())) + ")" + holds
                : "Waiting for a majority of the members ("
                        + TargetConfiguration.list(TargetConfiguration.names(members.voters())) + ")" + holds;
    }

    private static Peer voter(Members members, String name) {
        return members.voters().stream()
                .filter(peer -> peer.node().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new InvariantViolation(name + " must remain a voter, but is not a voter in " + members));
    }
}
