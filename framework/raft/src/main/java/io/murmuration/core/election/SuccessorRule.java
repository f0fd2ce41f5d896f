package io.murmuration.core.election;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Selects the successor for a leadership transfer among the healthy voters that were heard within T. A successor that
 * is told to campaign without catching up first must also be able to win without this node's vote, which a stalled disk
 * or a longer log withholds. A leader is therefore deposed only for a viable successor, or a {@link #bridge}.
 */
final class SuccessorRule {
    private SuccessorRule() {}

    /** The healthy voter with the most up-to-date log. */
    static Optional<Peer> furthest(Collection<VoterStatus> heard) {
        return mostOf(heard.stream().filter(VoterStatus::fit).toList());
    }

    /** The most up-to-date healthy voter that can win without this node's vote. */
    static Optional<Peer> winner(Members members, Collection<VoterStatus> heard) {
        return mostOf(heard.stream()
                .filter(status -> status.fit() && wins(members, status.last(), heard))
                .toList());
    }

    /**
     * The most up-to-date healthy voter that holds uncommitted entries, and could commit them with the voters that this
     * node does not hear. Those may be cut off from this node only.
     */
    static Optional<Peer> bridge(Members members, Peer self, long commit, Collection<VoterStatus> heard) {
        List<VoterStatus> ahead = heard.stream()
                .filter(status -> status.fit() && status.last().index() > commit)
                .toList();
        Predicate<Peer> holds = voter -> voter.equals(self) || has(ahead, voter);
        boolean helps =
                !Quorum.reached(members, holds) && Quorum.reached(members, holds.or(voter -> !has(heard, voter)));
        return helps ? mostOf(ahead) : Optional.empty();
    }

    static boolean has(Collection<VoterStatus> some, Peer voter) {
        return some.stream().anyMatch(status -> status.peer().equals(voter));
    }

    /** The healthy voter with the highest applied index above {@code applied}. */
    static Optional<Peer> appliedMore(long applied, Collection<VoterStatus> heard) {
        return heard.stream()
                .filter(status -> status.fit() && status.said().applied() > applied)
                .reduce((one, other) -> other.said().applied() > one.said().applied() ? other : one)
                .map(VoterStatus::peer);
    }

    /** The healthy voter with the highest priority above {@code priority} whose log reaches {@code level}. */
    static Optional<Peer> preferred(int priority, long level, Collection<VoterStatus> heard) {
        return heard.stream()
                .filter(status -> status.fit()
                        && status.said().priority() > priority
                        && status.last().index() >= level)
                .reduce((one, other) -> other.said().priority() > one.said().priority() ? other : one)
                .map(VoterStatus::peer);
    }

    private static boolean wins(Members members, EntryId last, Collection<VoterStatus> heard) {
        return Quorum.reached(
                members,
                voter -> heard.stream()
                        .anyMatch(status -> status.peer().equals(voter) && last.atLeastAsUpToDateAs(status.last())));
    }

    private static Optional<Peer> mostOf(Collection<VoterStatus> some) {
        return some.stream()
                .reduce((one, other) -> one.last().atLeastAsUpToDateAs(other.last()) ? one : other)
                .map(VoterStatus::peer);
    }
}
