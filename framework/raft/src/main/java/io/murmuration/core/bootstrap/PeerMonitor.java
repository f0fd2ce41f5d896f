package io.murmuration.core.bootstrap;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.ProbeRotation;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Detects what a running replica cannot learn from its own log: that another group has the same name, that this node
 * was removed or the group deleted while it was down, that another member has found a fork, that a majority has lost
 * its disks, or that an operator has recovered the group from another member. Not thread-safe.
 */
public final class PeerMonitor {

    /** In election timeouts: the first pause between two probes. Without a leader it doubles. */
    private static final int PROBE_TIMEOUTS = 2;

    private static final int PROBE_TIMEOUTS_MAX = 16;

    /** How many times non-members are probed after startup. They would never contact this group on their own. */
    private static final int START_PROBES = 5;

    /** In election timeouts: the pause between two probes of a node that belongs to another group. */
    private static final int RECHECK_TIMEOUTS = 8;

    private static final int HINTS_MAX = 64;
    private static final int SIBLINGS_MAX = 64;

    private final Peer self;
    private final UUID group;
    private final Members founded;
    private final long timeout;
    private final PeerPort port;
    private final OtherGroups others;

    /** Voters that other nodes have reported, one of which may be the leader. */
    private final Set<String> hints = new TreeSet<>();

    /** The voters whose nodes have answered with an empty disk. */
    private final Set<Peer> emptied = new HashSet<>();

    /** Other recoveries of one of this group's predecessors. */
    private final Set<UUID> siblings = new HashSet<>();

    private final ProbeRotation rotation;
    /** Null unless the application places the group. */
    private @Nullable Set<String> suggested;

    private Members members;
    private Predecessors predecessors;
    private boolean hasLeader;
    private int startProbes = START_PROBES;
    private long startProbeAt;
    private long pause;
    private long probeAt;
    private long fenceAt;
    private long recheckAt;
    private PeerNotices reported = PeerNotices.NONE;

    /**
     * Creates a monitor that knows no leader yet.
     *
     * @param recovered its journal, which must name a group
     * @param timeoutNanos T
     */
    public PeerMonitor(Peer self, Recovered recovered, long timeoutNanos, PeerPort port, long now) {
        this.self = self;
        this.group = Objects.requireNonNull(recovered.group(), "A running replica has a group.");
        this.founded = recovered.founded();
        this.members = recovered.members();
        this.predecessors = members.predecessors();
        this.timeout = timeoutNanos;
        this.port = port;
        this.others = new OtherGroups(timeoutNanos);
        this.rotation = new ProbeRotation(self.incarnation().hashCode());
        this.startProbeAt = now;
        this.recheckAt = now;
        this.fenceAt = isSole() ? now : now + PROBE_TIMEOUTS_MAX * timeoutNanos;
        resetProbes(now);
    }

    /** The configuration in the log has changed. */
    public void membersAre(Members current) {
        members = current;
        emptied.removeIf(peer -> !members.votes(peer));
        report();
    }

    /**
     * The feature level in the log has changed.
     *
     * @param continued the group's predecessors, which a new member learns together with its first level
     */
    public void continues(Predecessors continued) {
        predecessors = continued;
    }

    /** Election has found or lost a leader. */
    public void leaderKnown(boolean known, long now) {
        if (known != hasLeader) {
            hasLeader = known;
            hints.clear();
            if (known) {
                emptied.clear();
            }
            resetProbes(now);
            report();
        }
    }

    /** A replica has sent a message with another group id. Describes this group to it, so that it describes its own. */
    public void heardOtherGroup(String node, long now) {
        if (others.mayReply(node, now)) {
            port.send(node, new FoundingRpc.GroupExists(group, members.bare(), founded));
        }
    }

    /** Stops reporting that a node belongs to the group that it last named. */
    public void dismiss(String node) {
        others.dismiss(node);
        report();
    }

    /**
     * Handles a message from another node's GroupActor.
     *
     * @param theirs the sender's group, or null if it has none
     */
    public void on(Peer from, @Nullable UUID theirs, FoundingRpc rpc, long now) {
        if (rpc instanceof FoundingRpc.Deleted deleted) {
            // Both branches of a fork have this id, and the abandoned one may have been deleted.
            if (deleted.group().equals(group) && members.contains(from)) {
                port.deleted(deleted.index());
            }
        } else if (theirs != null && !theirs.equals(group)) {
            fromOtherGroup(from, theirs, rpc, now);
        } else if (theirs != null) {
            others.forget(from.node());
            emptied.removeIf(peer -> peer.node().equals(from.node()));
            fromOwnGroup(from, rpc);
        } else if (!from.incarnation().equals(FoundingRpc.CLIENT) && !(rpc instanceof FoundingRpc.HoldsBackup)) {
            others.forget(from.node());
            members.everyone()
                    .filter(peer -> peer.node().equals(from.node()) && members.votes(peer) && !peer.equals(from))
                    .forEach(emptied::add);
        }
        report();
    }

    private void report() {
        boolean lost = !hasLeader && !emptied.isEmpty() && !Quorum.reached(members, peer -> !emptied.contains(peer));
        PeerNotices current = new PeerNotices(
                others.notices(),
                lost
                        ? BootstrapMessages.lostMajority(
                                emptied.stream().map(Peer::node).sorted().toList())
                        : null);
        if (!current.equals(reported)) {
            reported = current;
            port.report(current);
        }
    }

    /** {@return whether {@link #tick} must be called, about twice per election timeout} */
    public boolean needsTicks() {
        return !reported.otherGroups().isEmpty() || !hasLeader || startProbes > 0 || predecessors.superseded();
    }

    /**
     * Names the nodes that the application expects to be members. All members that the log names may have left a group
     * that it places, so a replica without a leader keeps asking these nodes, and all others in turn.
     *
     * @param nodes their names, or null for a group whose initial members are configured
     */
    public void suggested(@Nullable Collection<String> nodes, long now) {
        Set<String> current = nodes == null ? null : new TreeSet<>(nodes);
        if (suggested != null && !suggested.equals(current)) {
            probeAt = now;
        }
        suggested = current;
    }

    /**
     * Expires old reports and sends the probes that are due.
     *
     * @param contacts the nodes whose addresses are known
     */
    public void tick(Collection<String> contacts, long now) {
        others.expire(now);
        report();
        if (!reported.otherGroups().isEmpty() && Deadline.due(recheckAt, now)) {
            // The answer shows whether the node has been erased, added or halted since.
            recheckAt = now + RECHECK_TIMEOUTS * timeout;
            reported.otherGroups().forEach(notice -> probe(notice.node()));
        }
        if (startProbes > 0 && Deadline.due(startProbeAt, now)) {
            startProbes--;
            startProbeAt = now + PROBE_TIMEOUTS * timeout;
            probeOutsiders(contacts);
        }
        if (predecessors.superseded() && Deadline.due(fenceAt, now)) {
            // A majority of the old members knows only the survivor, which may have left, and asks no other node.
            // A second recovery must be found before it grows.
            fenceAt = now + (isSole() ? PROBE_TIMEOUTS : PROBE_TIMEOUTS_MAX) * timeout;
            rotation.next(contacts).stream()
                    .filter(node -> members.named(node).isEmpty())
                    .forEach(this::probe);
        }
        if (!hasLeader && Deadline.due(probeAt, now)) {
            pause = Math.min(2 * pause, PROBE_TIMEOUTS_MAX * timeout);
            probeAt = now + pause;
            askAround();
            if (suggested != null) {
                probeOutsiders(contacts);
            }
        }
    }

    private void probeOutsiders(Collection<String> contacts) {
        Set<String> nodes = new TreeSet<>(suggested == null ? contacts : suggested);
        if (suggested != null && !hasLeader) {
            nodes.addAll(rotation.next(contacts));
        }
        nodes.stream().filter(node -> members.named(node).isEmpty()).forEach(this::probe);
    }

    private void askAround() {
        Set<String> nodes = new TreeSet<>(hints);
        members.everyone().forEach(peer -> nodes.add(peer.node()));
        nodes.remove(self.node());
        for (String node : nodes) {
            probe(node);
            port.askIfDeleted(node);
        }
    }

    private void probe(String node) {
        if (!node.equals(self.node())) {
            port.send(node, new FoundingRpc.BootstrapProbe());
        }
    }

    private void fromOwnGroup(Peer from, FoundingRpc rpc) {
        if (rpc instanceof FoundingRpc.Leads leads) {
            port.described(from, leads);
        } else if (rpc instanceof FoundingRpc.Forked forked && members.votes(from) && members.contains(self)) {
            // A learner's or a former member's history cannot become this group's, so it halts no other node. A node
            // that is being added replays old configurations, in which the sender may still vote.
            port.halt(forked.fork());
        } else if (rpc instanceof FoundingRpc.GroupExists known && !hasLeader) {
            int before = hints.size();
            known.members().votingNodes().stream()
                    .filter(node ->
                            hints.size() < HINTS_MAX && members.named(node).isEmpty() && hints.add(node))
                    .forEach(this::probe);
            if (hints.size() > before) {
                port.votersReported(List.copyOf(hints));
            }
        } else if (!members.contains(from)
                && (rpc instanceof FoundingRpc.BootstrapProbe || rpc instanceof FoundingRpc.Forked)) {
            port.describe(from);
        }
    }

    private void fromOtherGroup(Peer from, UUID theirs, FoundingRpc rpc, long now) {
        if (predecessors.supersedes(theirs)) {
            // Only ever a reply, so that recovering a copy of a directory elsewhere cannot stop the original group.
            port.send(from.node(), new FoundingRpc.Supersedes(theirs, members.bare()));
        }
        if (rpc instanceof FoundingRpc.Supersedes update && update.predecessor().equals(group)) {
            port.halt(new Halt.Superseded(theirs, update.members()));
        } else if (rpc instanceof FoundingRpc.Supersedes update) {
            if (predecessors.supersedes(update.predecessor())
                    && !predecessors.supersedes(theirs)
                    && siblings.size() < SIBLINGS_MAX) {
                siblings.add(theirs);
            }
        } else if (rpc instanceof FoundingRpc.Leads leads && isDuplicateOf(leads.members())) {
            port.halt(new Halt.Duplicate(leads.group(), leads.members()));
        } else if (rpc instanceof FoundingRpc.Leads leads && siblings.contains(theirs)) {
            yieldTo(leads);
        } else if (rpc instanceof FoundingRpc.GroupExists known) {
            boolean halted = from.incarnation().equals(FoundingRpc.HALTED);
            String sentence = whose(from.node(), known) + BootstrapMessages.remedyForOtherGroup(from.node(), halted);
            others.heard(from.node(), new OtherGroups.Report(theirs, sentence, halted, now));
            heardOtherGroup(from.node(), now);
            if (predecessors.superseded() && !predecessors.supersedes(theirs)) {
                // Another recovery of that group recognizes its id. Any other receiver ignores this.
                port.send(
                        from.node(),
                        new FoundingRpc.Supersedes(predecessors.groups().get(0), members.bare()));
            }
            port.describe(from);
        }
    }

    private String whose(String node, FoundingRpc.GroupExists known) {
        if (predecessors.groups().contains(known.group())) {
            return BootstrapMessages.predecessor(node, known.group());
        }
        return siblings.contains(known.group())
                ? BootstrapMessages.otherRecovery(node, known)
                : BootstrapMessages.otherGroup(self.node(), group, node, known);
    }

    /**
     * Halts a recovered group that is its own sole member in favour of a live sibling: always if that one has grown,
     * otherwise if its log is longer. Each side compares its last index with one that the other has already committed,
     * so they do not both find that they are behind.
     */
    private void yieldTo(FoundingRpc.Leads sibling) {
        if (isSole()) {
            long theirs = sibling.commit().index();
            boolean winsTie = sibling.group().compareTo(group) < 0;
            long below = sibling.members().everyone().count() > 1 ? Long.MAX_VALUE : winsTie ? theirs + 1 : theirs;
            port.haltBelow(below, new Halt.Duplicate(sibling.group(), sibling.members()));
        }
    }

    private boolean isSole() {
        return members.everyone().toList().equals(List.of(self));
    }

    /**
     * Whether this group was bootstrapped by mistake: it still has its initial members, and a live group has all of
     * them under other incarnations, plus further voters. Two installations with the same node names fail the last
     * condition, so neither halts the other. A restored or recovered group is never a mistake. A node that is being
     * added cannot tell, because it knows only the initial members until it has caught up.
     */
    private boolean isDuplicateOf(Members original) {
        List<String> own = members.votingNodes();
        return predecessors.isEmpty()
                && founded.contains(self)
                && members.bare().equals(founded.bare())
                && members.everyone()
                        .allMatch(peer -> original.named(peer.node()).isPresent() && !original.contains(peer))
                && !own.containsAll(original.votingNodes());
    }

    private void resetProbes(long now) {
        pause = PROBE_TIMEOUTS * timeout;
        probeAt = now + pause;
    }
}
