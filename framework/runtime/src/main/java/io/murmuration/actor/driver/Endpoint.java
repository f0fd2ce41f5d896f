package io.murmuration.actor.driver;

/** The receiver of a message on another node. */
public enum Endpoint {
    GROUP,
    ELECTION,
    /** The election actor, through a heartbeat batch that is shared with other groups. */
    ELECTION_BATCHED,
    LOG,
    MACHINE,
    SNAPSHOTS,
    GATEWAY,
    /** The node's actor that answers for deleted groups. */
    TOMBSTONES
}
