package io.murmuration.sharding.placement;

/** What a node has of one group. */
public enum Holding {
    /** It has no replica and no data. */
    NONE,
    /** It runs a replica, which need not be a member. */
    HELD,
    /** It is listed as a voter, but has lost that replica's data. */
    LOST
}
