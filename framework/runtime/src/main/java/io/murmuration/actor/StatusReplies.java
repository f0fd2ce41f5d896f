package io.murmuration.actor;

import io.murmuration.GroupSettings;
import io.murmuration.MembersView;
import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.client.ClientView;
import io.murmuration.core.election.NoLeaderReason;
import io.murmuration.core.election.View;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Notice;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.core.snapshot.SnapshotsView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status replies of one replica's actors. The reply of an actor that did not respond in time is null.
 *
 * @param groupId the group's id, or empty
 * @param timeoutNanos the election timeout T
 * @param down why the replica is not running, or null while it runs
 * @param trouble why the replica last stopped, if no command has completed since; otherwise empty
 * @param gateway the commands pending at the Gateway, or null if it has not replied
 * @param notices what is known of other nodes
 * @param contacts whom the Election actor hears
 * @param termStarts the first retained entry of each of the log's newest terms, oldest first
 * @param incompatible why this node's release cannot use the stored data, or empty
 * @param fold a sentence about the fold that keeps the Machine from replying, or empty
 */
public record StatusReplies(
        String group,
        String groupId,
        String node,
        long timeoutNanos,
        @Nullable Down down,
        String trouble,
        @Nullable ClientView gateway,
        @Nullable View election,
        @Nullable LogView log,
        StatusPart.@Nullable OfMachine machine,
        @Nullable SnapshotsView snapshots,
        PeerNotices notices,
        StatusPart.Contacts contacts,
        List<EntryId> termStarts,
        String incompatible,
        String fold) {

    /** How long the replica's actors have to answer. */
    public static final Duration TIMEOUT = Duration.ofMillis(1_500);

    /** Why a replica without a state serves nothing. */
    public static final String NO_STATE =
            "This node has no state and serves no reads: it is waiting for a snapshot from another member. Make sure"
                    + " that a member with the correct state is running.";

    private static final String AWAITS_SNAPSHOT =
            "This node is behind the leader's log, and serves no linearizable read until it has installed a snapshot.";

    /**
     * A replica that is not running.
     *
     * @param stop why it has stopped, or null if it has not
     * @param why the reason, as a sentence
     */
    public record Down(ReplicaRole role, @Nullable StopReason stop, String why, List<String> members) {}

    public static StatusReplies down(String group, @Nullable UUID id, GroupSettings settings, Down down) {
        long timeout = settings.electionTimeout().toNanos();
        return new StatusReplies(
                group,
                id == null ? "" : id.toString(),
                settings.node(),
                timeout,
                down,
                "",
                null,
                null,
                null,
                null,
                null,
                PeerNotices.NONE,
                StatusPart.Contacts.NONE,
                List.of(),
                "",
                "");
    }

    /** A running replica whose actors have not replied yet. */
    public static StatusReplies running(
            String group, UUID id, GroupSettings settings, String trouble, ClientView gateway) {
        long timeout = settings.electionTimeout().toNanos();
        return new StatusReplies(
                group,
                id.toString(),
                settings.node(),
                timeout,
                null,
                trouble,
                gateway,
                null,
                null,
                null,
                null,
                PeerNotices.NONE,
                StatusPart.Contacts.NONE,
                List.of(),
                "",
                "");
    }

    public StatusReplies with(StatusPart part) {
        return new StatusReplies(
                group,
                groupId,
                node,
                timeoutNanos,
                down,
                trouble,
                gateway,
                part instanceof StatusPart.OfElection reply ? reply.view() : election,
                part instanceof StatusPart.OfLog reply ? reply.view() : log,
                part instanceof StatusPart.OfMachine reply ? reply : machine,
                part instanceof StatusPart.OfSnapshots reply ? reply.view() : snapshots,
                part instanceof StatusPart.OfLog reply ? reply.notices() : notices,
                part instanceof StatusPart.OfElection reply ? reply.contacts() : contacts,
                part instanceof StatusPart.OfLog reply ? reply.termStarts() : termStarts,
                incompatible,
                fold);
    }

    /** Adds the Gateway's part. */
    public StatusReplies with(ClientView view, String incompatible) {
        return new StatusReplies(
                group,
                groupId,
                node,
                timeoutNanos,
                down,
                trouble,
                view,
                election,
                log,
                machine,
                snapshots,
                notices,
                contacts,
                termStarts,
                incompatible,
                fold);
    }

    public StatusReplies withFold(String sentence) {
        return new StatusReplies(
                group,
                groupId,
                node,
                timeoutNanos,
                down,
                trouble,
                gateway,
                election,
                log,
                machine,
                snapshots,
                notices,
                contacts,
                termStarts,
                incompatible,
                sentence);
    }

    /** Whether all four actors have replied. */
    public boolean complete() {
        return election != null && log != null && machine != null && snapshots != null;
    }

    public ReplicaRole role() {
        if (down != null) {
            return down.role();
        }
        return election == null
                ? ReplicaRole.STALLED
                : switch (election.role()) {
                    case LEADER -> ReplicaRole.LEADER;
                    case FOLLOWER -> ReplicaRole.FOLLOWER;
                    case CANDIDATE -> ReplicaRole.CANDIDATE;
                    case PRE_CANDIDATE -> ReplicaRole.PRE_CANDIDATE;
                    case LEARNER -> ReplicaRole.LEARNER;
                };
    }

    public Status status() {
        if (down != null) {
            return new Status(
                    group,
                    groupId,
                    node,
                    down.role().toString(),
                    0,
                    null,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    down.members(),
                    List.of(),
                    List.of(),
                    null,
                    Map.of(),
                    incompatible.isEmpty() ? down.why() : incompatible);
        }
        Members members = log == null ? Members.NONE : log.members();
        MembersView view = MembersView.of(members);
        ManagedView managed = machine == null ? ManagedView.EMPTY : machine.managed();
        return new Status(
                group,
                groupId,
                node,
                role().toString(),
                election == null ? 0 : election.term(),
                election == null ? null : election.leader(),
                log == null ? 0 : log.last().index(),
                log == null ? 0 : log.durable(),
                log == null ? 0 : log.commit(),
                machine == null ? 0 : machine.applied(),
                log == null ? 0 : log.snapshot(),
                log == null ? 0 : log.room().bytes(),
                voters(members),
                view.outgoing(),
                view.learners(),
                log == null ? null : Remedy.namedOrNull(log.change(), group),
                log == null ? Map.of() : log.matched(),
                Remedy.namedOrNull(why(), group),
                members.featureLevel(),
                managed.version(),
                managed.timers(),
                managed.effects(),
                managed.keys());
    }

    private @Nullable String why() {
        String silent = silent();
        String outside = log == null ? null : log.outside();
        NoLeaderReason noLeader = election == null ? null : whyNoLeader(election);
        String why = silent != null ? silent : outside != null || noLeader == null ? outside : noLeader.message();
        why = why == null && isWithoutState() ? whyNoState() : why;
        why = why == null ? apart() : why;
        why = why == null && awaitsSnapshot() ? AWAITS_SNAPSHOT : why;
        if (!incompatible.isEmpty()) {
            return why == null ? incompatible : incompatible + " " + why;
        }
        return why == null || trouble.isEmpty() ? why : why + " " + restartNotice();
    }

    /**
     * Returns why there is no leader, or null. Voters with a new disk or another group take precedence: Election sees
     * them as unresponsive and would blame the network.
     */
    public @Nullable NoLeaderReason whyNoLeader(View view) {
        NoLeaderReason why = view.whyNoLeader();
        List<String> voters = log == null ? List.of() : log.members().votingNodes();
        return why == null
                ? null
                : Stream.concat(
                                Stream.ofNullable(notices.lostMajority()),
                                notices.otherGroups().stream()
                                        .filter(notice -> voters.contains(notice.node()))
                                        .map(Notice::sentence))
                        .findFirst()
                        .map(sentence -> new NoLeaderReason("No leader is known. " + sentence, false))
                        .orElse(why);
    }

    /** Returns why this node does not count toward a quorum although there is a leader, or null. */
    public @Nullable String apart() {
        return log == null || isWithoutState() ? null : log.apart();
    }

    /** Whether the replica is a caught-up member with a state. It may lack a leader, and its Machine may be busy. */
    public boolean isIntact() {
        boolean refills = machine == null
                ? snapshots == null || snapshots.incoming() != null
                : isWithoutState() || awaitsSnapshot();
        return election != null
                && log != null
                && log.outside() == null
                && log.apart() == null
                && incompatible.isEmpty()
                && !refills;
    }

    private boolean awaitsSnapshot() {
        SnapshotsView.IncomingSnapshot incoming = snapshots == null ? null : snapshots.incoming();
        return incoming != null
                && machine != null
                && incoming.lasts() >= timeoutNanos
                && machine.applied() < incoming.held().id().index();
    }

    private boolean isWithoutState() {
        return machine != null && !machine.hasState();
    }

    /** Explains a replica without a state. */
    public String whyNoState() {
        return machine == null || machine.unreadable().isEmpty() || !incompatible.isEmpty()
                ? NO_STATE
                : NO_STATE + " " + machine.unreadable();
    }

    /** The replica's entities; null if it has none, or has not reported them. */
    public @Nullable TableView table() {
        return machine == null ? null : machine.table();
    }

    /** Null if the machine has no feed, or has not answered. */
    public @Nullable FeedView feed() {
        return machine == null ? null : machine.feed();
    }

    /** Reports the last failure, which would otherwise be invisible while a repeatedly failing replica is up. */
    public String restartNotice() {
        return "This node's replica restarted after it had stopped: " + trouble;
    }

    /** Returns a sentence that names the actors that have not replied, or null if all have. */
    public @Nullable String silent() {
        List<String> silent = Stream.of(
                        election == null ? "Election" : "",
                        log == null ? "Log" : "",
                        machine == null ? "Machine" : "",
                        snapshots == null ? "Snapshots" : "")
                .filter(name -> !name.isEmpty())
                .toList();
        return silent.isEmpty()
                ? null
                : "No response from this node's " + String.join(", ", silent) + " within " + TIMEOUT.toMillis()
                        + (contacts.starvation() == null
                                ? " ms: the disk or a fold is stuck, or the CPU is overloaded. Take a thread dump."
                                : " ms: the node is starved of CPU.")
                        + (fold.isEmpty() ? "" : " " + fold);
    }

    private static List<String> voters(Members members) {
        return Stream.concat(members.voters().stream(), members.outgoing().stream())
                .map(Peer::node)
                .distinct()
                .toList();
    }
}
