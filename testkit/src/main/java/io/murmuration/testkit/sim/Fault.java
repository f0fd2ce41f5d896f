package io.murmuration.testkit.sim;

/**
 * The faults, admin operations and configuration variants of a simulation run. The seed determines which of them occur,
 * and how often.
 */
public enum Fault {
    /** A message between nodes is lost. */
    LOSS,
    /** A message between nodes is delayed. */
    DELAY,
    /**
     * A message between nodes is duplicated, with the copy arriving much later, or is reordered after later messages.
     */
    DOUBLE,
    /** The network is partitioned in both directions. */
    CUT,
    /** The network is partitioned in one direction only. */
    ONE_WAY,
    /** A process pauses, as in a long garbage collection, and then continues. */
    PAUSE,
    /** A process crashes and is restarted later. Writes that were not fsynced may be lost. */
    CRASH,
    /** A process crashes between two effects of one decision. */
    CRASH_BETWEEN_EFFECTS,
    /** All processes crash at once. */
    POWER_FAILURE,
    /** One of a replica's actors fails, and the replica restarts inside the same process (fence rule F5). */
    ACTOR_FAILURE,
    /** Messages between the actors of one node are delayed. */
    SLOW_MAILBOX,
    /** An fsync is slow. */
    SLOW_DISK,
    /** An fsync fails. The process exits, and it is unknown which writes reached the disk. */
    FAILING_SYNC,
    /** A disk is temporarily full, so writes fail. */
    FULL_DISK,
    /** A bit flips in an fsynced record. The journal is refused at the next start, and the node stays down. */
    DAMAGE,
    /** A node's newest snapshot is corrupted. At its next start, the node fetches a state from another member. */
    DAMAGED_SNAPSHOT,
    /** A node loses its disk. It restarts with a new incarnation and waits to be added. */
    WIPE,
    /** Clocks run too fast or too slowly. */
    CLOCK_DRIFT,
    /** A wall clock jumps forward or backward. */
    CLOCK_JUMP,
    /** Not a fault: operators add, remove and replace members (§6). */
    CHANGE_MEMBERS,
    /** Not a fault: operators transfer leadership (thesis 3.10). */
    HAND_OVER,
    /** A disk completes no fsync for a long time, or until its process restarts. */
    STALLED_DISK,
    /** A fold hangs, so the Machine actor processes no messages for a long time or forever. */
    HUNG_FOLD,
    /** The Log actor processes no messages for a long time or forever. */
    HUNG_LOG,
    /** Heartbeats get through between nodes, but log replication does not. */
    GREY_PATH,
    /** A disk works, but is consistently slow for a while. */
    STEADY_DISK,
    /** Not a fault: leaders use lease reads (thesis 6.4.1), and clocks drift within the configured bound. */
    LEASE_READS,
    /** Not a fault: nodes have different leadership priorities. */
    PRIORITIES,
    /** Not a fault: processes shut down gracefully, transferring leadership first, and restart later. */
    RETIREMENT,
    /**
     * Nodes are notified, after a varying delay, that another node's process has died. In some runs they also get false
     * notifications about live processes.
     */
    HINT,
    /** Not a fault: the limit on sessions or cached replies is low, so groups evict them. */
    FEW_SESSIONS,
    /**
     * Not a fault: nodes restart with any of the releases of {@link SimulatedCluster#upgradingTo}, until all run the
     * last one. The nodes of a service restart one by one.
     */
    UPGRADE,
    /** Not a fault: snapshots pause the applying of commands, as they do for a state with mutable collections. */
    MUTABLE_STATE,
    /** After the main run, and without affecting its history: a node is restored from an older copy of its disk. */
    RESTORE_FROM_COPY,
    /** After the main run: a minority loses its disks and bootstraps a second group while the others are down. */
    WIPED_FOUNDER,
    /** After the main run: the group is deleted while members crash or are down. */
    DELETE_GROUP,
    /** The memory that the groups of a node share is scarce, so they evict early, and refuse requests and new data. */
    SCARCE_MEMORY,
    /** Not a fault: nodes compare the members' states, as {@code ReplicaAdmin.verify} does. */
    VERIFY,
    /** After the main run: a backup is restored into a new group, while members of the old one may keep running. */
    RESTORE_BACKUP,
    /** After the main run: the group is recovered from one survivor, and its old members may return. */
    LOST_MAJORITY,
    /** The receiver of effects is slow, fails, hangs, or performs an effect and loses the acknowledgement. */
    UNRELIABLE_RECEIVER,
    /**
     * Not a fault: replicas start as with {@code Murmuration.create} and {@code join}, with contacts that may be wrong.
     * Only in runs that allow at most ten kinds of fault.
     */
    PLACED,
    /** Only in a sharded service: a second process with an empty disk starts under the name of a running node. */
    SECOND_PROCESS,
    /**
     * Not a fault: nodes are in three zones, with round trips of up to a twelfth of the election timeout between them.
     */
    DISTANCE,

    /**
     * Only in one group of entities: a table on disk or its checkpoint is corrupted, so the replica refills from
     * another member.
     */
    DAMAGED_TABLE,
    /**
     * Links are cut in one or both directions, links and disks become slow, and nodes die, one after another and
     * without healing. Callers that reach a healthy majority must be served meanwhile. Such a run has at least three
     * nodes, no other faults, and lasts for at least 40 election timeouts.
     */
    LASTING_FAULTS,
    /**
     * Not a fault: an operator restarts or upgrades each node that {@code ok-to-stop} allows, and drains the nodes of a
     * service. No call may take longer than two election timeouts. Such a run has at least three nodes, no fault
     * meanwhile, and lasts for at least 40 election timeouts.
     */
    PLANNED_WORK,
    /**
     * Not a fault, and only in runs that name it: an operator purges the group or service. After each success, no
     * member's disk may have a log entry, a snapshot or a replaced row from before.
     */
    PURGE,

    /**
     * Only without sharding, and for a workload that does not receive its calls: for six election timeouts, folds and
     * reads are slow, and additional callers offer two to five times the group's capacity.
     */
    OVERLOAD,
    /**
     * Not a fault, and only in runs that name it: in some of them, an operator holds and releases timers, effects and
     * projections. No work may start after a confirmed hold, and all must run after the release.
     */
    HOLD,
    /**
     * Not a fault, and only for the machines of the command line: the group starts from the disks that an older release
     * has left, with logs that differ. One member may stay down until the faults end.
     */
    OLDER_RELEASE
}
