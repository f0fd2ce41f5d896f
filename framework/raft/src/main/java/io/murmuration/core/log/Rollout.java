package io.murmuration.core.log;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.time.Deadline;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leadership with a release whose results all voters can read. It tells each dry run what the
 * {@link MemberReleases} lack, and holds the queue for a transfer if the Machine defers a command. A node that has
 * given way announces to which release, and a leader with that release does not hand back. It lasts for one term. Not
 * thread-safe.
 */
final class Rollout {

    /** How long commands may wait, in T. A voter that is shutting down counts as stopped well within that. */
    private static final long HOLD_TIMEOUTS = 2 * LearnerCatchUp.READY_TIMEOUTS;

    /** After a fruitless wait, commands are refused for this many T, so that the unaffected ones can pass. */
    private static final long PAUSE_TIMEOUTS = 60;

    private final LogState state;
    private final LeadershipTransfer transfer;
    private final MemberReleases releases;
    private final long term;
    private final long timeout;

    private List<String> successors = List.of();
    private long heldSince = Deadline.NEVER;
    private long retryAt = Deadline.NEVER;
    private long askAt;

    /** What dry runs are told while all voters of a configuration agree. */
    private VoterTypes agreed = VoterTypes.EQUAL;

    private @Nullable Members agreedBy;

    Rollout(LogState state, LeadershipTransfer transfer, MemberReleases releases, long term, long now) {
        this.state = state;
        this.transfer = transfer;
        this.releases = releases;
        this.term = term;
        this.timeout = state.settings().timeoutNanos();
        this.askAt = Deadline.after(now, timeout / 2);
    }

    void announced(Peer from, CapabilityAnnouncement announcement) {
        if (releases.announced(from, announcement)) {
            heldSince = Deadline.NEVER;
            agreedBy = null;
        }
    }

    /** Declines a transfer to a node that would return the leadership at once. Returns null for any other. */
    @Nullable
    AdminResponse declined(@Nullable String node) {
        Peer voter = releases.otherVoters().stream()
                .filter(peer -> peer.node().equals(node))
                .findFirst()
                .orElse(null);
        String self = state.self().node();
        if (voter != null && releases.readsLess(voter)) {
            return new AdminResponse.Declined("The release on " + node + " cannot read some of the group's data, so it"
                    + " would return the leadership. Follow the remedy that explain reports on that node.");
        }
        if (voter != null && releases.maintainsLess(voter)) {
            return new AdminResponse.Declined("The release on " + node + " lacks an index of the group, or has another"
                    + " function for it, so it would return the leadership. Finish the rollout, or roll it back.");
        }
        return voter == null || !releases.yields(voter)
                ? null
                : new AdminResponse.Declined("The release on " + node + " writes values that " + self
                        + " cannot read, so it would return the leadership. Continue the rollout: " + self
                        + " transfers its leadership when it shuts down.");
    }

    @SuppressWarnings("ReferenceEquality") // another object stands for a change
    VoterTypes voters(long now) {
        Members members = state.members();
        if (releases.allAgree(members.voters(), now) && releases.allAgree(members.outgoing(), now)) {
            heldSince = Deadline.NEVER;
            agreed = members == agreedBy ? agreed : releases.describe(releases.otherVoters(), true, now);
            agreedBy = members;
            return agreed;
        }
        boolean mayDefer = mayDefer(now);
        List<Peer> running = releases.otherVoters().stream()
                .filter(releases.protectedAt(now))
                .toList();
        if (Deadline.due(askAt, now) && state.folded().logsResults()) {
            askAt = Deadline.after(now, timeout);
            running.stream().filter(peer -> holdsUpCommands(peer, mayDefer)).forEach(this::askForTypes);
        }
        return releases.describe(running, mayDefer, now);
    }

    private boolean mayDefer(long now) {
        if (heldSince != Deadline.NEVER && now - heldSince >= (HOLD_TIMEOUTS + PAUSE_TIMEOUTS) * timeout) {
            heldSince = Deadline.NEVER;
        }
        return heldSince == Deadline.NEVER || now - heldSince < HOLD_TIMEOUTS * timeout;
    }

    /** Leaves a command that this node cannot decode to a voter that may. Returns whether its sender should retry. */
    boolean leavesToOthers(Encoded command, long now) {
        if (!state.folded().logsResults() || state.settings().knows().test(command)) {
            return false;
        }
        List<String> decoders = releases.decoders(now);
        if (decoders.isEmpty() || !mayDefer(now)) {
            return false;
        }
        deferred(decoders, now);
        return true;
    }

    /** Its announcement may have been lost, or be that of the release before its restart. */
    private boolean holdsUpCommands(Peer voter, boolean mayDefer) {
        return !releases.hasAnnounced(voter) || (releases.lacksTypes(voter) && (!mayDefer || releases.yields(voter)));
    }

    void askForTypes(Peer member) {
        state.emit(new Effect.Send(member.node(), new LogRpc.ConfirmLevel(term, FeatureActivation.NO_ROUND)));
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
        if (heldSince != Deadline.NEVER && successors.contains(to.node())) {
            Optional.ofNullable(releases.toYieldTo(to)).ifPresent(state::yieldTo);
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
