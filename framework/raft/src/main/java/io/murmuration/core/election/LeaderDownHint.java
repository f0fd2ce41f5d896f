package io.murmuration.core.election;

import io.murmuration.core.model.Members;
import java.util.TreeSet;

/**
 * Records that the leader's process is known to be down, and decides when this node campaigns instead of waiting for
 * the election timeout. The hint is not part of Raft. It only lifts leader stickiness (§6) and brings the election
 * timer forward, and both exist for liveness. A false hint costs one round of pre-votes, which the others refuse. Not
 * thread-safe.
 *
 * <p>The remaining voters campaign one after another, to avoid a split vote. Each group rotates the order of their
 * names, so that the groups of a dead node get different leaders.
 */
final class LeaderDownHint {
    /** Each voter has T divided by this to get elected before the next one campaigns. */
    private static final int TURNS = 5;
    /** A candidate and the nodes that voted for it wait T divided by this for the outcome. */
    private static final int VOTES = 2;

    private final long timeout;
    private boolean known;
    private long turnAt;

    /** Whether this node has voted since it last heard a leader. In a leadership transfer, that precedes the hint. */
    private boolean voted;

    private long outcomeAt;

    LeaderDownHint(long timeout) {
        this.timeout = timeout;
    }

    boolean known() {
        return known;
    }

    /** Records the hint, which may be a repeat, and returns when it is this node's turn. */
    long onHint(int rank, long now) {
        if (!known) {
            known = true;
            turnAt = now + rank * (timeout / TURNS);
        }
        return voted && outcomeAt - turnAt > 0 ? outcomeAt : turnAt;
    }

    /** A leader was heard. */
    void forget() {
        known = false;
        voted = false;
    }

    /** This node has granted another node's pre-vote, and lets it go first, for at least {@code nanos}. */
    void preVoted(long now, long nanos) {
        turnAt = now + Math.max(timeout / TURNS, nanos);
    }

    /** This node has voted, for another node or for itself, and waits for the outcome from this time on. */
    void voted(long from) {
        voted = true;
        outcomeAt = from + timeout / VOTES;
    }

    /** How many voters go first: those before it in the rotated order of names, without the one that is down. */
    static int rank(Members members, String self, String gone, int rotation) {
        TreeSet<String> before = new TreeSet<>(members.votingNodes());
        before.remove(gone);
        return Math.floorMod(before.headSet(self).size() + (long) rotation, Math.max(1, before.size()));
    }
}
