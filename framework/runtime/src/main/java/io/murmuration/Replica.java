package io.murmuration;

import io.murmuration.machine.Changed;
import java.time.Duration;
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
     * another member's, as after {@link ReplicaAdmin#reseed}, is followed by the replacement even at the same index.
     * Nothing is emitted while the replica has no state.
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
     * Returns whether this node currently believes that it leads the group. The call is cheap and never blocks.
     *
     * <p>It is not a lock. Leadership can change right after the call, and a leader that is partitioned away or paused
     * returns true until it notices, while another node may already lead. For work that must not be lost or done twice,
     * use a command, a timer or an effect.
     *
     * @return true on the leader; false on other members, and while the replica is stopped, halted or restarting
     */
    boolean isLeader();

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

    /** {@return the API for members, leadership, snapshots, backups and repairs} */
    ReplicaAdmin admin();
}
