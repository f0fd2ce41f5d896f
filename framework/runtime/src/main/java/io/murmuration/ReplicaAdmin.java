package io.murmuration;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;

/** Adds the admin requests that need a replica on this node. Get it from {@link Replica#admin}. Thread-safe. */
public interface ReplicaAdmin extends GroupAdmin {
    /**
     * Requests a snapshot of this node's state, for example before a planned restart. The state is captured between two
     * entries, and is encoded and written in the background. To learn when it is durable, call {@link #snapshot}
     * instead.
     *
     * <p>The call has no effect if nothing was applied since the last snapshot, or while the replica is not running.
     * Snapshots are also taken automatically, every {@code murmuration.snapshot-every-bytes}.
     */
    void requestSnapshot();

    /**
     * Waits for a durable snapshot of everything that this node has applied at the time of the call, and takes one if
     * there is none. It needs no leader. A follower may not yet have applied a command that another node acknowledged;
     * to include those, call {@link Replica#read} first.
     *
     * @param timeout how long to wait; must be positive
     * @return the snapshot's index, or 0 if no entry was ever applied. Fails with a {@link DeclinedException} if the
     *     snapshot cannot be encoded or saved, with {@link NotAppliedException.Closed} if the replica is not running,
     *     stops, or does not report its applied index in time, with {@link NotAppliedException.Overloaded} if 1,024
     *     calls are waiting, and with an {@link OutcomeUnknownException} if the snapshot is still in progress at the
     *     timeout
     */
    CompletionStage<Long> snapshot(Duration timeout);

    /**
     * Takes a backup on this node, while the group keeps serving. It contains every command that was acknowledged on
     * any node before this call. The replica takes a snapshot, unless its last one is recent enough, and reads it back
     * into memory.
     *
     * @param timeout how long to wait; must be positive, and long enough to write and read a snapshot
     * @return the backup. Fails like {@link Replica#read} if the group has no quorum or the replica is not running, and
     *     with a {@link DeclinedException} if the snapshot fails or is not ready in time
     */
    CompletionStage<Backup> backup(Duration timeout);

    /**
     * Reports that a {@link #backup} has been stored safely, so that this node exports its age as a metric. Taking one
     * is not enough, because writing it may still fail. The node forgets it when it restarts.
     *
     * @param taken the backup's {@link BackupInfo#taken}; ignored if a later one has been reported
     * @throws IllegalArgumentException if that is more than a minute in the future, or before 1970
     */
    void backupStored(Instant taken);

    /**
     * Compares the whole state of all voters and learners at one log index: the application's state, the sessions, the
     * log time and the configuration. Each member hashes its state in the background. Nothing is written to the log. A
     * member that turns out to have diverged stops until it is {@linkplain #reseed reseeded}.
     *
     * @param timeout how long to wait for the members' hashes; must be positive
     * @return the hashes, and a reason for each member that sent none. Fails with {@link NotAppliedException.Closed} if
     *     this node does not know the group's members or the group is stopped on it, and with
     *     {@link NotAppliedException.Overloaded} if too many comparisons are waiting
     */
    CompletionStage<StateComparison> verify(Duration timeout);

    /**
     * Replaces this node's state with another member's. The replica keeps its log, its vote and its membership. Use
     * this for a replica that has stopped because its state has diverged, after fixing the cause.
     *
     * <p>Until the new state is installed, this node serves no reads and its own snapshots stay on disk. If the process
     * exits before then, call this method again.
     *
     * <p>Reseed one node at a time, because another member must have the correct state. In a group of one, the replica
     * would wait forever. A replica that is down because its journal is corrupt or inconsistent stays down.
     */
    void reseed();

    /** {@return the operations that list, retry and discard the group's timers and effects} */
    PendingWork pendingWork();

    /**
     * Deletes the group and its data on all members. The deletion is committed through the log. Each member then stops
     * its replica, erases it and keeps a tombstone; a member that is down does so when it returns. Afterwards
     * {@link Murmuration#start} returns a replica that stops at once, and only {@link Murmuration#create} can reuse the
     * name.
     *
     * @param timeout how long to wait for the commit
     * @return a stage that completes when this node's data is erased. It fails like a {@linkplain #members() membership
     *     change}
     */
    CompletionStage<Void> deleteGroup(Duration timeout);
}
