package io.murmuration.core.apply;

/**
 * An index at which a voter's hash differs from this replica's, and no hash has a majority.
 *
 * @param complete whether all voters have reported, so that waiting cannot produce a majority
 */
public record Dispute(Subject subject, long index, boolean complete) {
    /** What the members hash. */
    public enum Subject {
        /** The replies and actions since the start of the epoch. */
        OUTCOMES,
        /** A plain state, as often as its size allows. */
        STATE,
        /**
         * The whole state, when an operator verifies it. That can take one member hours longer than another, so only
         * complete reports make a dispute.
         */
        VERIFIED_STATE
    }
}
