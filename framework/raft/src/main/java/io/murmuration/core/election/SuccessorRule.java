package io.murmuration.core.election;

import static java.util.Comparator.comparingLong;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Selects the successor for a leadership transfer among the voters that were heard within T. Of those that qualify, the
 * one with the best {@link VoterStatus.Standing} is chosen, so an unfit voter leads only if no better one can.
 *
 * <p>A successor that is told to campaign without catching up first must also be able to win without this node's vote,
 * which a stalled disk or a longer log withholds. A leader is therefore deposed only for a viable successor, or a
 * {@link #bridge}.
 */
final class SuccessorRule {
    private SuccessorRule() {}

    /** The best voter that qualifies, and among equals the one with the most up-to-date log. */
    static Optional<Peer> best(Collection<VoterStatus> heard, Predicate<VoterStatus> qualifies) {
        return best(
                heard,
                qualifies,
                comparingLong((VoterStatus status) -> status.last().term())
                        .thenComparingLong(status -> status.last().index()));
    }

    /** The best voter that can win without this node's vote. */
    static Optional<Peer> winner(Members members, Collection<VoterStatus> heard) {
        return best(heard, status -> wins(members, status.last(), heard));
    }

    /**
     * The best voter that holds uncommitted entries, and could commit them with the voters that this node does not
     * hear. Those may be cut off from this node only.
     */
    static Optional<Peer> bridge(Members members, Peer self, long commit, Collection<VoterStatus> heard) {
        List<VoterStatus> ahead = heard.stream()
                .filter(status -> status.canLead() && status.last().index() > commit)
                .toList();
        Predicate<Peer> holds = voter -> voter.equals(self) || has(ahead, voter);
        boolean helps =
                !Quorum.reached(members, holds) && Quorum.reached(members, holds.or(voter -> !has(heard, voter)));
        return helps ? best(ahead, any -> true) : Optional.empty();
    }

    /** Whether these voters and the leader form a quorum. */
    static boolean isQuorum(Members members, Peer self, Collection<VoterStatus> some) {
        return Quorum.reached(members, voter -> voter.equals(self) || has(some, voter));
    }

    private static boolean has(Collection<VoterStatus> some, Peer voter) {
        return some.stream().anyMatch(status -> status.peer().equals(voter));
    }

    /** The best voter that has applied more than this, and among equals the one that has applied the most. */
    static Optional<Peer> appliedMore(long applied, Collection<VoterStatus> heard) {
        return best(
                heard,
                status -> status.said().applied() > applied,
                comparingLong(status -> status.said().applied()));
    }

    /** The fit voter with the highest priority above this one. */
    static Optional<Peer> preferred(int priority, Collection<VoterStatus> heard) {
        return best(
                heard,
                status -> status.isFit() && status.said().priority() > priority,
                comparingLong(status -> status.said().priority()));
    }

    private static boolean wins(Members members, EntryId last, Collection<VoterStatus> heard) {
        return Quorum.reached(
                members,
                voter -> heard.stream()
                        .anyMatch(status -> status.peer().equals(voter) && last.atLeastAsUpToDateAs(status.last())));
    }

    private static Optional<Peer> best(
            Collection<VoterStatus> heard, Predicate<VoterStatus> qualifies, Comparator<VoterStatus> ties) {
        return heard.stream()
                .filter(status -> status.canLead() && qualifies.test(status))
                .min(Comparator.comparing(VoterStatus::standing).thenComparing(ties.reversed()))
                .map(VoterStatus::peer);
    }
}
