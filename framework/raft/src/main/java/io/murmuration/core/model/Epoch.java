package io.murmuration.core.model;

/**
 * Identifies one leadership. Raft assumes that a term has one leader, which no longer holds once a node is restored
 * from a backup and votes again. The nonce distinguishes two leaderships of the same term.
 *
 * @param nonce chosen by the leader when it was elected; never {@link #NO_NONCE}
 * @param previous the last entry of the leader's log at that moment
 */
public record Epoch(long term, long nonce, EntryId previous) {

    /** What a leader sends in place of a nonce before {@link FeatureLevel#LINEAGE} is active. */
    public static final long NO_NONCE = 0;

    /** Checks that there is a nonce, and that the term follows that of the previous entry. */
    public Epoch {
        if (nonce == NO_NONCE || previous.term() >= term) {
            throw new IllegalArgumentException(
                    "Term " + term + " cannot follow the entry " + previous + " with the nonce " + nonce + ".");
        }
    }

    /**
     * Creates the epoch of a newly elected leader. The nonce includes the clocks, because a node and a restored copy of
     * it may differ in nothing else.
     *
     * @param previous the last entry of its log
     * @param millis its wall clock
     */
    public static Epoch begin(Peer leader, long term, EntryId previous, long nanos, long millis) {
        long nonce = mix(mix(mix(leader.incarnation().getLeastSignificantBits()) ^ nanos) ^ millis);
        return new Epoch(term, nonce == NO_NONCE ? 1 : nonce, previous);
    }

    private static long mix(long word) {
        long mixed = word * 0x9E3779B97F4A7C15L;
        return mixed ^ mixed >>> 32;
    }
}
