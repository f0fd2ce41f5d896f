package io.murmuration.core.election;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Why this node knows no leader.
 *
 * @param majoritySilent whether too few voters answer for an election
 */
public record NoLeaderReason(String message, boolean majoritySilent) {
    private NoLeaderReason(String message) {
        this(message, false);
    }

    static NoLeaderReason of(
            ElectionState state, LastContacts contacts, @Nullable Campaign campaign, boolean inGrace, long now) {
        Members members = state.members;
        if (!state.informed) {
            return new NoLeaderReason("This node has just started, and its log has not reported the members yet.");
        }
        if (members.equals(Members.NONE)) {
            return new NoLeaderReason("This node was invited into the group, and no leader has contacted it yet.");
        }
        if (members.voters().isEmpty()) {
            return new NoLeaderReason("The group has no voters, so no leader can be elected.");
        }
        // A live voter answers pre-vote requests, and one is sent at least every 2 T.
        List<Peer> silent = members.everyone()
                .filter(peer -> members.votes(peer) && !peer.equals(state.self))
                .filter(peer -> contacts.silence(peer, now) >= 3 * state.timeout)
                .toList();
        if (!Quorum.reached(members, peer -> !silent.contains(peer))) {
            return new NoLeaderReason(silence(silent, contacts, now) + "; " + needed(members), true);
        }
        if (!state.mayStand) {
            return new NoLeaderReason("This node does not vote, and no leader has contacted it yet.");
        }
        if (campaign != null) {
            String stage = campaign.role() == Role.CANDIDATE ? " votes." : " pre-votes.";
            return new NoLeaderReason(
                    "An election is in progress: " + campaign.votes() + " of " + majority(members) + stage);
        }
        return new NoLeaderReason(
                inGrace
                        ? "This node was restarted and waits for one election timeout before it votes."
                        : "No leader is known; this node will start an election unless it hears from one soon.");
    }

    private static String silence(List<Peer> silent, LastContacts contacts, long now) {
        List<String> names = silent.stream().map(Peer::node).distinct().toList();
        int end = names.size() - 1;
        String who = end == 0 ? names.get(0) : String.join(", ", names.subList(0, end)) + " and " + names.get(end);
        long shortest = silent.stream()
                .mapToLong(peer -> contacts.silence(peer, now))
                .min()
                .orElse(0);
        return String.format(
                Locale.ROOT, "%s %s not answered for %.1f s", who, end == 0 ? "has" : "have", shortest / 1e9);
    }

    private static String needed(Members members) {
        return members.outgoing().isEmpty()
                ? "a majority of " + members.voters().size() + " is needed."
                : "a majority of " + members.voters().size() + " and a majority of "
                        + members.outgoing().size() + " are needed while the members change.";
    }

    private static int majority(Members members) {
        return members.voters().size() / 2 + 1;
    }
}
