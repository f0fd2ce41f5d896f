package io.murmuration.core.model;

import org.jspecify.annotations.Nullable;

/**
 * A server's current term and its vote in that term (figure 2, persistent state). Both are always stored in one record.
 *
 * @param term currentTerm
 * @param votedFor the candidate that received the vote in that term, or null if none has
 */
public record Ballot(long term, @Nullable Peer votedFor) {
    /** Before the first election. */
    public static final Ballot NONE = new Ballot(0, null);

    /**
     * Advances to a later term.
     *
     * @param later a higher term
     * @return a ballot of that term without a vote
     */
    public Ballot advancedTo(long later) {
        if (later <= term) {
            throw new InvariantViolation("Terms must increase: " + term + " cannot be followed by " + later + ".");
        }
        return new Ballot(later, null);
    }

    /**
     * Records the vote of this term.
     *
     * @param candidate the candidate that receives it
     * @return a ballot of the same term with the vote
     */
    public Ballot castFor(Peer candidate) {
        if (votedFor != null && !votedFor.equals(candidate)) {
            throw new InvariantViolation("One vote per term: " + votedFor + " already has the vote of term " + term
                    + ", not " + candidate + ".");
        }
        return new Ballot(term, candidate);
    }

    /**
     * Returns the later of two ballots of one server: the one with the higher term, or within a term the one with a
     * vote.
     *
     * @param other another ballot of the same server
     * @return the later ballot
     */
    public Ballot laterOf(Ballot other) {
        if (term != other.term) {
            return term > other.term ? this : other;
        }
        return votedFor != null ? this : other;
    }
}
