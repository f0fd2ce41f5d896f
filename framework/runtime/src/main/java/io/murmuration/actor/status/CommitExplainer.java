package io.murmuration.actor.status;

import static io.murmuration.actor.status.FollowerExplainer.seconds;

import io.murmuration.core.election.Health;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Explains why a leader's entry is not committed: which voters have it, why the others do not, and how many are needed
 * (§5.3, §5.4.2, §6).
 *
 * @param entry the first uncommitted entry of the leader's own term
 * @param health how long the commit index and this node's disk have made no progress
 */
record CommitExplainer(String self, EntryId entry, Health health, LogView log, List<FollowerExplainer> followers) {
    String sentence() {
        Members members = log.members();
        List<String> holders = new ArrayList<>();
        List<String> reasons = new ArrayList<>();
        for (Peer voter : voters(members)) {
            if (holds(voter)) {
                holders.add(voter.node());
            } else {
                reasons.add(why(voter));
            }
        }
        return String.format(
                Locale.ROOT,
                "Index %,d of term %,d is not committed, and the commit index has not advanced for %s: the entry is"
                        + " durable on %s, and a quorum needs %s. %s.",
                entry.index(),
                entry.term(),
                seconds(health.commit()),
                holders.isEmpty() ? "no voter" : list(holders),
                needed(members),
                String.join("; ", reasons));
    }

    private String needed(Members members) {
        return members.outgoing().isEmpty()
                ? majority(members.voters())
                : majority(members.voters()) + " and " + majority(members.outgoing()) + " during the membership change";
    }

    private static String majority(List<Peer> voters) {
        return (voters.size() / 2 + 1) + " of "
                + list(voters.stream().map(Peer::node).toList());
    }

    private static List<Peer> voters(Members members) {
        return Stream.concat(members.voters().stream(), members.outgoing().stream())
                .distinct()
                .toList();
    }

    private boolean holds(Peer voter) {
        return voter.node().equals(self)
                ? log.durable() >= entry.index()
                : follower(voter).anyMatch(explainer -> explainer.follower().counted() >= entry.index());
    }

    private Stream<FollowerExplainer> follower(Peer voter) {
        return followers.stream()
                .filter(explainer -> explainer.follower().peer().equals(voter));
    }

    private String why(Peer voter) {
        if (voter.node().equals(self)) {
            return self + ", this node, has waited for its own disk for "
                    + seconds(Math.max(log.oldestWrite(), health.disk()));
        }
        return follower(voter)
                .map(FollowerExplainer::reason)
                .flatMap(Stream::ofNullable)
                .findFirst()
                .orElse(voter.node() + " is responding, and replication to it is in progress");
    }

    private static String list(List<String> names) {
        int end = names.size() - 1;
        return end == 0 ? names.get(0) : String.join(", ", names.subList(0, end)) + " and " + names.get(end);
    }
}
