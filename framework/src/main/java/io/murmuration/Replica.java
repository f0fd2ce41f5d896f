package io.murmuration;

import io.murmuration.machine.Changed;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * A group's member on this node. In addition to the commands and queries of a {@link GroupClient}, it offers reads with
 * arbitrary functions, streams, administration and diagnostics. Thread-safe.
 *
 * <p>The returned stages complete on Murmuration's threads, so callbacks attached without an {@code Async} method
 * should be fast. A callback that blocks delays the completion of other stages, but does not stall the group.
 *
 * @param <S> the type of the state
 * @since 0.1.0
 */
public interface Replica<S> extends GroupClient {
    /**
     * Reads the state linearizably, with {@code murmuration.ask-timeout} as the timeout. The result reflects every
     * command that was acknowledged on any node before this call (thesis 6.4). The function runs on this node, and
     * nothing is written to the log.
     *
     * @param query a pure function of the state; it runs on the thread that applies commands, so it must be fast and
     *     must not block
     * @param <T> the type of the result
     * @return the function's result. Fails with {@link NotAppliedException.NoLeader} if no leader confirmed the read or
     *     this node did not catch up in time, with {@link NotAppliedException.Closed} if the replica is not running on
     *     this node by then, with {@link NotAppliedException.Overloaded} if too many reads are pending, or with the
     *     exception that the function threw
     */
    <T> CompletionStage<T> read(Function<? super S, ? extends T> query);

    /**
     * Reads the state like {@link #read}, with the given timeout, and also returns the log index of the read.
     *
     * @param query a pure function of the state
     * @param timeout how long to keep trying; must be positive
     * @param <T> the type of the result
     * @return the function's result and the index that it reflects; fails as described for {@link #read}
     */
    <T> CompletionStage<Indexed<T>> readIndexed(Function<? super S, ? extends T> query, Duration timeout);

    /**
     * Reads this node's current state without contacting another node. The state may be stale: it can lack commands
     * that were already acknowledged.
     *
     * @param query a pure function of the state; it runs on the thread that applies commands
     * @param <T> the type of the result
     * @return the function's result and the index that it reflects. Fails with {@link NotAppliedException.Closed} if
     *     the replica is not running on this node, or does not run the function within {@code murmuration.ask-timeout}
     */
    <T> CompletionStage<Indexed<T>> readLocal(Function<? super S, ? extends T> query);

    /**
     * Streams commands like {@link #watch(long)}, starting with the next one that this node applies after the stream is
     * materialized. A command submitted right after materialization is included. On a node that has just started, the
     * stream begins with the commands that are replayed from the log after the last snapshot.
     *
     * @return a source that can be materialized any number of times
     */
    Source<Changed, NotUsed> watch();

    /**
     * Streams the commands that this node applies, including those that the fold rejects. Each appears exactly once, in
     * log order, and none is skipped. Indices are not consecutive, because internal entries and deduplicated retries
     * are omitted. Every element is committed, so all nodes apply the same command at that index. The stream survives a
     * restart of the replica inside the process.
     *
     * <p>The replica buffers nothing for an individual stream, which pulls elements on demand from a shared history of
     * up to {@code murmuration.watch-bytes-max}. Treat the commands and replies as immutable. After a process restart,
     * the history begins after the last snapshot. For many consumers of the same commands, run one stream into a
     * {@code BroadcastHub}.
     *
     * <p>The stream never completes. It fails with {@link WatchException.Compacted} if {@code fromIndex} is older than
     * the history, with {@link WatchException.SlowSubscriber} if the consumer falls behind the history, and with
     * {@link WatchException.Closed} when the group is stopped on this node.
     *
     * <p>To start from a state, call {@link #readIndexed} and then {@code watch(index + 1)}. {@link Changed} shows how
     * to derive the state at each later index.
     *
     * @param fromIndex the first index to emit, at least 1; if the log has not reached it yet, the stream waits
     * @return a source that can be materialized any number of times
     * @throws IllegalArgumentException if the index is below 1
     * @throws IllegalStateException if {@code murmuration.watch-bytes-max} is 0
     */
    Source<Changed, NotUsed> watch(long fromIndex);

    /**
     * Streams this node's state: first the current one, then the latest one whenever there is demand and another
     * command has been applied. A slow consumer skips intermediate states and never causes a failure.
     *
     * <p>The states are local and may be stale. Their indices increase, with one exception: a state that is replaced by
     * another member's, as after {@link #reseed}, is followed by the replacement even at the same index. Nothing is
     * emitted while the replica has no state.
     *
     * @return a source that fails with {@link WatchException.Closed} when the group is stopped on this node
     */
    Source<Indexed<S>, NotUsed> watchStates();

    /**
     * Streams the group's leader and members as known to this node: first the current value, then the latest one
     * whenever there is demand and something has changed. Nothing is emitted until the replica knows the members. While
     * the replica is not running, the leader is null.
     *
     * @return a source that fails with {@link WatchException.Closed} when the group is stopped on this node
     */
    Source<GroupChange, NotUsed> watchGroup();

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
     * to include those, call {@link #read} first.
     *
     * @param timeout how long to wait; must be positive
     * @return the snapshot's index, or 0 if no entry was ever applied. Fails with a {@link DeclinedException} if the
     *     snapshot cannot be encoded or saved, with {@link NotAppliedException.Closed} if the replica is not running,
     *     stops, or does not report its applied index in time, with {@link NotAppliedException.Overloaded} if 1,024
     *     calls are waiting, and with an {@link OutcomeUnknownException} if the snapshot is still in progress at the
     *     timeout
     * @since 0.2.0
     */
    default CompletionStage<Long> snapshot(Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot wait for a snapshot.");
    }

    /**
     * Takes a backup on this node, while the group keeps serving. It contains every command that was acknowledged on
     * any node before this call. The replica takes a snapshot, unless its last one is recent enough, and reads it back
     * into memory.
     *
     * @param timeout how long to wait; must be positive, and long enough to write and read a snapshot
     * @return the backup. Fails like {@link #read} if the group has no quorum or the replica is not running, and with a
     *     {@link DeclinedException} if the snapshot fails or is not ready in time
     * @since 0.2.0
     */
    default CompletionStage<Backup> backup(Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot take a backup.");
    }

    /**
     * Reports that a {@link #backup} has been stored safely, so that this node exports its age as a metric. Taking one
     * is not enough, because writing it may still fail. The node forgets it when it restarts.
     *
     * @param taken the backup's {@link BackupInfo#taken}; ignored if a later one has been reported
     * @throws IllegalArgumentException if that is more than a minute in the future, or before 1970
     * @since 0.3.0
     */
    default void backupStored(Instant taken) {}

    /**
     * Replaces this node's state with another member's. The replica keeps its log, its vote and its membership. Use
     * this for a replica that has stopped because its state diverged from the majority, after fixing the cause.
     *
     * <p>Until the new state is installed, this node serves no reads and its own snapshots stay on disk. If the process
     * exits before then, call this method again.
     *
     * <p>Reseed one node at a time, because another member must have the correct state. In a group of one, the replica
     * would wait forever. A replica that is down because its journal is corrupt or inconsistent stays down.
     */
    void reseed();

    /**
     * Returns the API for adding, removing and replacing members. It works on any replica, whichever node leads.
     *
     * @return the group's membership API
     */
    Membership members();

    /**
     * Returns the group's timers and effects, for an operator.
     *
     * @return the operations that list, retry and discard them
     * @since 0.3.0
     */
    default PendingWork pendingWork() {
        throw new UnsupportedOperationException(getClass().getName() + " cannot list its timers and effects.");
    }

    /**
     * Transfers leadership to a voter (thesis 3.10). The leader holds back new commands, brings the target's log up to
     * date, and tells it to start an election at once. This takes about two round trips and loses no commands.
     *
     * @param node the name of a voter; if it is already the leader, nothing happens
     * @param timeout how long to keep trying; must be positive
     * @return the current configuration, once the node leads. Fails with a {@link DeclinedException} if the node is not
     *     a voter, is unhealthy or did not take over, with {@link NotAppliedException.NoLeader} if the request was
     *     never sent, and with an {@link OutcomeUnknownException} if there is no result before the timeout
     */
    CompletionStage<MembersView> transferLeadership(String node, Duration timeout);

    /**
     * Transfers leadership like {@link #transferLeadership(String, Duration)}, with {@code murmuration.ask-timeout} as
     * the timeout.
     *
     * @param node the name of a voter
     * @return the current configuration, once the node leads
     */
    CompletionStage<MembersView> transferLeadership(String node);

    /**
     * Returns whether this node currently believes that it leads the group. The call is cheap and never blocks.
     *
     * <p>It is not a lock. Leadership can change right after the call, and a leader that is partitioned away or paused
     * returns true until it notices, while another node may already lead. For work that must not be lost or done twice,
     * use a command, a timer or an effect.
     *
     * @return true on the leader; false on other members, and while the replica is stopped, halted or restarting
     * @since 0.2.0
     */
    default boolean isLeader() {
        throw new UnsupportedOperationException(getClass().getName() + " cannot tell whether it leads.");
    }

    /**
     * Returns this node's view of the group. It also works while there is no leader or the replica is not running.
     *
     * @return the status, within two seconds
     */
    CompletionStage<Status> status();

    /**
     * Diagnoses the group from this node's current knowledge: for example, why there is no leader, why a command is not
     * committed, or why a member is not catching up. Each node has a partial view and the leader has the most complete
     * one, so call this on the leader or on all nodes. It also works while there is no leader, the replica is not
     * running, or its disk or fold has stalled.
     *
     * @return the diagnosis, within two seconds; it has no findings if the group is healthy
     */
    CompletionStage<Explanation> explain();

    /**
     * Compares the whole state of all voters and learners at one log index: the application's state, the sessions, the
     * log time and the configuration. Each member hashes its state in the background. Nothing is written to the log.
     *
     * @param timeout how long to wait for the members' hashes; must be positive
     * @return the hashes, and a reason for each member that sent none. Fails with {@link NotAppliedException.Closed} if
     *     this node does not know the group's members or the group is stopped on it, and with
     *     {@link NotAppliedException.Overloaded} if too many comparisons are waiting
     * @since 0.2.0
     */
    default CompletionStage<StateComparison> verify(Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot compare the members' states.");
    }

    /**
     * Deletes the group and its data on all members. The deletion is committed through the log. Each member then stops
     * its replica, erases it and keeps a tombstone; a member that is down does so when it returns. Afterwards
     * {@link Murmuration#start} returns a replica that stops at once, and only {@link Murmuration#create} can reuse the
     * name.
     *
     * @param timeout how long to wait for the commit
     * @return a stage that completes when this node's data is erased. It fails like a {@linkplain #members() membership
     *     change}, and with a {@link DeclinedException} until feature level 2 is active
     * @since 0.2.0
     */
    default CompletionStage<Void> deleteGroup(Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot delete its group.");
    }
}
