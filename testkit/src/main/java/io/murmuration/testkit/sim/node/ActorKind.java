package io.murmuration.testkit.sim.node;

import java.util.Locale;

/** The actors of a replica, and the client that calls its Gateway. */
public enum ActorKind {
    GROUP(0),
    ELECTION(1),
    LOG(2),
    MACHINE(3),
    STORE(4),
    GATEWAY(5),
    CALLER(6),
    SNAPSHOTS(7),
    /** Shared by all groups of a node. Exists only if the node has several groups. */
    HEARTBEATS(8);

    public static final int COUNT = values().length;

    private final int slot;
    private final String word = name().toLowerCase(Locale.ROOT);

    ActorKind(int slot) {
        this.slot = slot;
    }

    /** The index of this actor in arrays of length {@link #COUNT}. */
    public int slot() {
        return slot;
    }

    /** The other actors start and stop together with the replica (fence rule F5). */
    boolean outlivesReplica() {
        return this == GROUP || this == GATEWAY || this == CALLER || this == HEARTBEATS;
    }

    public String word() {
        return word;
    }
}
