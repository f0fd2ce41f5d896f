package io.murmuration.core.election;

import io.murmuration.core.model.EntryId;

/**
 * Decides whether to grant a pre-vote (thesis 9.6): the proposed term is higher, the requester's log is at least as
 * up-to-date, and no leader was heard within an election timeout. Answering changes no state.
 */
final class PreVoteRule {
    private PreVoteRule() {}

    /**
     * Whether the pre-vote is granted. {@link LeaderStickiness} checks for a recent leader, both before and after the
     * fence.
     *
     * @param proposed the term in which the requester would campaign
     * @param candidateLast the last entry of the requester's log
     * @param ownLast the last entry of the voter's log after its fence was answered
     * @return whether the voter would vote for the requester
     */
    static boolean grants(long ownTerm, long proposed, EntryId candidateLast, EntryId ownLast) {
        return proposed > ownTerm && candidateLast.atLeastAsUpToDateAs(ownLast);
    }
}
