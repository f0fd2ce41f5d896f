package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Performs the Log's part of a leadership transfer (thesis 3.10): "the prior leader stops accepting new client
 * requests", brings the target up to date, and has Election tell it to campaign. One transfer runs at a time, and new
 * proposals wait in the bounded queue. The leader resumes if the target makes no progress for T, or after 3 T. Not
 * thread-safe.
 *
 * <p>A membership change may be in progress. Its entries are replicated like any others, so the successor can finish
 * it.
 */
final class LeadershipTransfer {
    /** The maximum lag of a target. Waiting for one that is further behind would hold commands back for too long. */
    static final long BEHIND_BYTES_MAX = Progress.WINDOW_BYTES;
    /** The maximum number of requests that are sent the result. The clients of the others retry. */
    private static final int WAITERS_MAX = 64;
    /** Commands are held back for at most this many election timeouts, even if the target makes progress. */
    private static final int HOLD_TIMEOUTS_MAX = 3;

    private final LogState state;
    private final Replication replication;
    private final AdminRequestDeduplicator deduplicator;
    private final long term;
    private final List<Waiter> waiters = new ArrayList<>();
    private Phase phase = Phase.IDLE;
    private @Nullable String wanted;
    private @Nullable Peer target;
    private long until;
    private long holdUntil;
    /** The target's match index at the last check. */
    private long matched;

    private enum Phase {
        /** No transfer is in progress. */
        IDLE,
        /** Election is choosing the target. */
        ASKING,
        /** Proposals are held back until the target has caught up. */
        LEVELLING,
        /** The target is told to campaign. */
        CAMPAIGNING
    }

    private record Waiter(String node, Control message) {}

    LeadershipTransfer(LogState state, Replication replication, AdminRequestDeduplicator deduplicator, long term) {
        this.state = state;
        this.replication = replication;
        this.deduplicator = deduplicator;
        this.term = term;
    }

    /** Handles an admin request to transfer leadership. */
    void ordered(String node, Control message, AdminRequest.TransferLeadership adminRequest, long now) {
        Waiter waiter = new Waiter(node, message);
        String to = adminRequest.to();
        if (phase != Phase.IDLE && state.self().node().equals(to) && deduplicator.isInherited(message.which())) {
            // It has succeeded. An entry that says so could cost the next target its election.
            rule(waiter, new AdminResponse.Completed(state.members().bare()));
        } else if (phase != Phase.IDLE) {
            join(waiter, to);
        } else if (to != null && voter(to) == null) {
            rule(waiter, new AdminResponse.Declined(noVoter(to)));
        } else {
            waiters.add(waiter);
            ask(new HandOverStep.Wanted(to), now);
            rule(waiter, new AdminResponse.InProgress("The leader is choosing a successor."));
        }
    }

    /** Whether this node is a voter with no transfer in progress, so a request to make it leader is already met. */
    boolean stays() {
        return phase == Phase.IDLE && voter(state.self().node()) != null;
    }

    /** Starts a transfer to the best of these voters, or of all if none is named, without an admin request. */
    void toBest(List<String> among, long now) {
        if (phase == Phase.IDLE) {
            ask(new HandOverStep.Wanted(among), now);
        }
    }

    /** Handles Election's choice of a target. Election can also start a transfer this way. */
    void step(HandOverStep step, long now) {
        if (step instanceof HandOverStep.Chosen chosen) {
            chosen(chosen.to(), now);
        } else if (step instanceof HandOverStep.Nobody nobody && phase == Phase.ASKING) {
            end(new AdminResponse.Declined(nobody.why()), false);
        } else if (step instanceof HandOverStep.NotYet later && phase == Phase.ASKING) {
            // A target that has sent the request is running, although its replica may still be starting.
            boolean waits = !later.silent()
                    || waiters.stream().anyMatch(each -> each.node().equals(wanted));
            end(waits ? new AdminResponse.InProgress(later.why()) : new AdminResponse.Declined(later.why()), false);
        }
    }

    /** Whether proposals wait in the queue. */
    boolean holdsBack() {
        return phase == Phase.LEVELLING || phase == Phase.CAMPAIGNING;
    }

    /** Checks the target's progress after its log or the leader's has grown. */
    void advanced(long now) {
        Peer to = target;
        if (phase == Phase.LEVELLING && to != null && replication.counted(to) > matched) {
            // A slow disk needs two fsyncs to catch up. Giving up between them would release new entries, and the
            // next attempt would be just as far behind.
            matched = replication.counted(to);
            until = Deadline.earlier(now + state.settings().timeoutNanos(), holdUntil);
        }
        if (phase == Phase.LEVELLING
                && to != null
                && replication.counted(to) == state.tail().lastIndex()) {
            phase = Phase.CAMPAIGNING;
            state.emit(new Effect.HandOver(term, new HandOverStep.Level(to)));
        }
    }

    /**
     * Abandons the transfer if it has timed out.
     *
     * @return true if proposals were held back and can now be appended
     */
    boolean wake(long now) {
        if (!Deadline.due(wakeAt(), now)) {
            return false;
        }
        boolean held = holdsBack();
        end(new AdminResponse.Declined(tooLate()), true);
        return held;
    }

    long wakeAt() {
        return phase == Phase.IDLE ? Deadline.NEVER : until;
    }

    /** The likely new leader, as a hint for refused clients; null if no node was told to campaign. */
    @Nullable
    String successor() {
        Peer to = target;
        return phase == Phase.CAMPAIGNING && to != null ? to.node() : null;
    }

    /** Describes the transfer's progress; null if there is no transfer. */
    @Nullable
    String status() {
        return phase == Phase.IDLE ? null : how();
    }

    /** Ends the transfer. If the target was told to campaign, requests that named no target succeed. */
    void leadershipEnded() {
        if (phase == Phase.CAMPAIGNING) {
            Members members = state.members().bare();
            waiters.stream()
                    .filter(LeadershipTransfer::namesNoTarget)
                    .forEach(waiter -> rule(waiter, new AdminResponse.Completed(members)));
        }
        waiters.clear();
        phase = Phase.IDLE;
    }

    private static boolean namesNoTarget(Waiter waiter) {
        return waiter.message().adminRequest() instanceof AdminRequest.TransferLeadership adminRequest
                && adminRequest.to() == null;
    }

    private void join(Waiter waiter, @Nullable String to) {
        Peer chosen = target;
        String whom = chosen == null ? wanted : chosen.node();
        if (to != null && !to.equals(whom)) {
            rule(
                    waiter,
                    new AdminResponse.Declined("A leadership transfer to "
                            + (whom == null ? "the best-suited voter" : whom) + " is already in progress. Retry when"
                            + " it has finished."));
            return;
        }
        boolean known = waiters.stream()
                .anyMatch(
                        other -> other.message().which().equals(waiter.message().which()));
        if (waiters.size() < WAITERS_MAX && !known) {
            waiters.add(waiter);
        }
        rule(waiter, new AdminResponse.InProgress(how()));
    }

    private String how() {
        return switch (phase) {
            case LEVELLING -> name() + " is catching up with the leader's log; commands are held back meanwhile.";
            case CAMPAIGNING -> name() + " has caught up and was told to campaign.";
            default -> "The leader is choosing a successor.";
        };
    }

    private String tooLate() {
        String within = " within the election timeout ("
                + state.settings().electionTimeout().toMillis() + " ms); ";
        String rest = state.self().node() + " remains the leader. Check the target's disk and network, or choose"
                + " another node.";
        return switch (phase) {
            case LEVELLING -> name() + " did not catch up" + within + rest;
            case CAMPAIGNING -> name() + " did not take over" + within + rest;
            default -> "The leader did not choose a successor" + within + "retry the request.";
        };
    }

    private String name() {
        Peer to = target;
        return to == null ? "no node" : to.node();
    }

    private void ask(HandOverStep.Wanted request, long now) {
        phase = Phase.ASKING;
        wanted = request.to();
        until = now + state.settings().timeoutNanos();
        state.emit(new Effect.HandOver(term, request));
    }

    private void chosen(Peer to, long now) {
        if (holdsBack()) {
            return;
        }
        Progress progress = replication.progress(to);
        if (progress == null || progress.state() == Progress.State.DAMAGED) {
            end(
                    new AdminResponse.Declined(
                            to.node() + " is not receiving the log, so it cannot become leader. Choose another node."),
                    true);
        } else if (progress.state() != Progress.State.REPLICATING || behind(progress) > BEHIND_BYTES_MAX) {
            // Keep no state: the client repeats the request, and by then the target may be close enough.
            end(
                    new AdminResponse.InProgress(to.node() + " lacks the entries after index " + progress.match()
                            + ", and is " + (state.tail().lastIndex() - progress.match())
                            + " entries behind. The transfer starts when it is near the end of the log."),
                    true);
        } else {
            phase = Phase.LEVELLING;
            target = to;
            until = now + state.settings().timeoutNanos();
            holdUntil = now + HOLD_TIMEOUTS_MAX * state.settings().timeoutNanos();
            matched = progress.counted();
            advanced(now);
        }
    }

    /** The target's lag behind the commit index, in bytes. */
    private long behind(Progress progress) {
        if (progress.match() < state.tail().base().index()) {
            return Long.MAX_VALUE;
        }
        return Math.max(
                0, state.tail().bytesAfter(progress.match()) - state.tail().bytesAfter(state.commit()));
    }

    private @Nullable Peer voter(String node) {
        return state.members().voters().stream()
                .filter(peer -> peer.node().equals(node))
                .findFirst()
                .orElse(null);
    }

    private String noVoter(String node) {
        List<String> voters = state.members().voters().stream().map(Peer::node).toList();
        return node + " is not a voter of this group, so it cannot become leader. Choose one of " + voters
                + ", or add it to the members first.";
    }

    private void end(AdminResponse response, boolean tellElection) {
        waiters.forEach(waiter -> rule(waiter, response));
        waiters.clear();
        phase = Phase.IDLE;
        target = null;
        wanted = null;
        if (tellElection) {
            state.emit(new Effect.HandOver(term, new HandOverStep.GivenUp()));
        }
    }

    private void rule(Waiter waiter, AdminResponse response) {
        deduplicator.rule(waiter.node(), waiter.message().which(), response);
    }
}
