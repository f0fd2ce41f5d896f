package io.murmuration.core.log;

import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.time.Deadline;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leadership with a release whose results all voters can read. It tells each dry run what the voters lack,
 * and holds the queue for a transfer if the Machine defers a command. A node that has given way announces to which
 * release, and a leader with that release does not hand back. It lasts for one term. Not thread-safe.
 */
final class Rollout {

    /** How long commands may wait, in T. A voter that is shutting down counts as stopped well within that. */
    private static final long HOLD_TIMEOUTS = 2 * LearnerCatchUp.READY_TIMEOUTS;

    /** After a fruitless wait, commands are refused for this many T, so that the unaffected ones can pass. */
    private static final long PAUSE_TIMEOUTS = 60;

    private final LogState state;
    private final Replication replication;
    private final LeadershipTransfer transfer;
    private final PeerTypeSupport types;
    private final long term;
    private final long timeout;
    private final long electedAt;
    private final String own;
    private final Map<Peer, Release> releases = new TreeMap<>();

    private List<Peer> yielding = List.of();
    private List<String> successors = List.of();
    private long heldSince = Deadline.NEVER;
    private long retryAt = Deadline.NEVER;
    private long askAt;

    private record Release(String id, String yieldsTo, Set<String> names) {}

    Rollout(
            LogState state,
            Replication replication,
            LeadershipTransfer transfer,
            PeerTypeSupport types,
            long term,
            long now) {
        this.state = state;
        this.replication = replication;
        this.transfer = transfer;
        this.types = types;
        this.term = term;
        this.timeout = state.settings().timeoutNanos();
        this.electedAt = now;
        this.askAt = Deadline.after(now, timeout / 2);
        this.own = CapabilityAnnouncement.of(state.settings()).release();
    }

    void announced(Peer from, CapabilityAnnouncement announcement) {
        Release next = new Release(announcement.release(), announcement.yieldsTo(), Set.copyOf(announcement.names()));
        if (!next.equals(releases.put(from, next))) {
            heldSince = Deadline.NEVER;
        }
        yielding = releases.entrySet().stream()
                .filter(each -> each.getValue().yieldsTo().equals(own))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The members that would return the leadership, because this node cannot read their results. */
    List<Peer> yielding() {
        return yielding;
    }

    /** Whether a node would return the leadership at once. */
    boolean wouldReturn(@Nullable String node) {
        return yielding.stream()
                .anyMatch(peer -> peer.node().equals(node) && state.members().votes(peer));
    }

    AdminResponse declined(@Nullable String node) {
        return new AdminResponse.Declined(
                "The release on " + node + " writes values that " + state.self().node()
                        + " cannot read, so it would return the leadership. Continue the rollout: "
                        + state.self().node()
                        + " transfers its leadership when it shuts down.");
    }

    VoterTypes voters(long now) {
        Members members = state.members();
        if (state.settings().types().isEmpty()
                || (allRead(members.voters(), now) && allRead(members.outgoing(), now))) {
            heldSince = Deadline.NEVER;
            return VoterTypes.EQUAL;
        }
        // Without a responsive quorum, an entry can commit only when a silent voter returns.
        boolean allCount = now - electedAt < LearnerCatchUp.READY_TIMEOUTS * timeout
                || !Quorum.reached(members, peer -> peer.equals(state.self()) || replication.answers(peer, now));
        List<Peer> others = members.everyone()
                .filter(peer -> members.votes(peer) && !peer.equals(state.self()))
                .toList();
        List<Peer> running = others.stream()
                .filter(peer -> allCount || replication.answers(peer, now))
                .toList();
        if (heldSince != Deadline.NEVER && now - heldSince >= (HOLD_TIMEOUTS + PAUSE_TIMEOUTS) * timeout) {
            heldSince = Deadline.NEVER;
        }
        boolean mayDefer = heldSince == Deadline.NEVER || now - heldSince < HOLD_TIMEOUTS * timeout;
        if (Deadline.due(askAt, now) && state.folded().logsResults()) {
            askAt = Deadline.after(now, timeout);
            running.stream().filter(peer -> holdsUpCommands(peer, mayDefer)).forEach(this::askForTypes);
        }
        return new VoterTypes(
                running.stream()
                        .filter(peer -> !types.lackedBy(peer).isEmpty())
                        .map(peer -> describe(peer, running))
                        .toList(),
                others.stream().filter(peer -> !running.contains(peer)).toList(),
                !releases.keySet().containsAll(running),
                mayDefer);
    }

    /** Its announcement may have been lost, or be that of the release before its restart. */
    private boolean holdsUpCommands(Peer voter, boolean mayDefer) {
        return !releases.containsKey(voter)
                || (!types.lackedBy(voter).isEmpty() && (!mayDefer || yielding.contains(voter)));
    }

    void askForTypes(Peer member) {
        state.emit(new Effect.Send(member.node(), new LogRpc.ConfirmLevel(term, FeatureActivation.NO_ROUND)));
    }

    private boolean allRead(List<Peer> voters, long now) {
        for (Peer peer : voters) {
            if (!peer.equals(state.self())
                    && !(releases.containsKey(peer)
                            && types.lackedBy(peer).isEmpty()
                            && replication.answers(peer, now))) {
                return false;
            }
        }
        return true;
    }

    private VoterTypes.Voter describe(Peer voter, List<Peer> running) {
        Release release = Objects.requireNonNull(releases.get(voter));
        boolean yields = yielding.contains(voter)
                || running.stream()
                        .map(releases::get)
                        .anyMatch(other -> other != null && other.id().equals(release.yieldsTo()));
        return new VoterTypes.Voter(voter.node(), types.lackedBy(voter), release.names(), yields);
    }

    void deferred(List<String> readers, long now) {
        retryAt = Deadline.after(now, timeout / 10);
        successors = readers;
        if (!readers.isEmpty()) {
            heldSince = heldSince == Deadline.NEVER ? Deadline.after(now, 0) : heldSince;
            transfer.toBest(readers, now);
        }
    }

    /** Election has chosen the target of a transfer. */
    void chosen(Peer to) {
        Release release = releases.get(to);
        if (release != null && heldSince != Deadline.NEVER && successors.contains(to.node())) {
            state.yieldTo(release.id());
        }
    }

    boolean holdsBack() {
        return retryAt != Deadline.NEVER;
    }

    long wakeAt() {
        return retryAt;
    }

    /** Returns whether the deferred commands should be tried again. */
    boolean wake(long now) {
        boolean due = Deadline.due(retryAt, now);
        retryAt = due ? Deadline.NEVER : retryAt;
        return due;
    }
}
