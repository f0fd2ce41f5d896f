package io.murmuration.chaos;

import java.util.Locale;

/** The kinds of faults in a chaos run. */
public enum ChaosFault {
    /** Kills a minority with SIGKILL, and restarts it. */
    KILL,
    /** Freezes a node with SIGSTOP. */
    PAUSE,
    /** Separates a minority from the other nodes. */
    PARTITION,
    /** Blocks everything that a node sends, or everything that it receives. */
    ONE_WAY,
    /** Delays all traffic. */
    DELAY,
    /** Silences the leader while late replies still reach it, so that it leads beside its successor. */
    DEPOSE,
    /** Blocks the replies to a node, so that it retries applied commands across another's snapshot and restart. */
    LOST_REPLY,
    /** Kills all nodes at once, and restarts them. */
    RESTART,
    /** Removes a voter, and adds it again. In a sharded service, drains a node and cancels the drain. */
    MEMBERSHIP,
    /** Deletes a node's data directory, and replaces the member. A sharded service does that itself. */
    WIPE,
    /** Requests a snapshot on every node. Selecting it also makes all nodes compact their logs every few seconds. */
    SNAPSHOT,
    /** Cuts the link between two nodes, which both still reach the others. */
    CUT_LINK,
    /** Blocks one direction of the link between two nodes. */
    ONE_WAY_LINK,
    /** Limits the bandwidth between two nodes. */
    SLOW_LINK,
    /** Delays every fsync of one node. */
    SLOW_DISK,
    /** Kills a node as a power failure does, without closing its connections, and leaves it down. */
    DEAD_NODE,
    /** Lets all nodes run only for a small part of the time, as a CPU limit does. */
    STARVE;

    /** Whether it lasts so long that the cluster must serve while it holds. */
    boolean isLasting() {
        return compareTo(CUT_LINK) >= 0;
    }

    /** The name on the command line and in reports. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
