package io.murmuration.core.election;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;

/**
 * Decides whether to grant a vote (§5.2, §5.4.1). "Each server will vote for at most one candidate in a given term, on
 * a first-come-first-served basis", and "the voter denies its vote if its own log is more up-to-date than that of the
 * candidate".
 */
final class VoteRule {
    private VoteRule() {}

    /**
     * Whether the candidate receives the vote of a term.
     *
     * @param ownLast the last entry of the voter's log, durable or not, after the fence of that term was answered
     * @return true also if this candidate already has the vote of this term
     */
    static boolean grants(Ballot ballot, long term, Peer candidate, EntryId candidateLast, EntryId ownLast) {
        // "Reply false if term < currentTerm" (figure 2). The caller has already adopted a higher term.
        if (term != ballot.term()) {
            return false;
        }
        // "If votedFor is null or candidateId, and candidate's log is at least as up-to-date as receiver's log, grant".
        boolean free = ballot.votedFor() == null || ballot.votedFor().equals(candidate);
        return free && candidateLast.atLeastAsUpToDateAs(ownLast);
    }
}
