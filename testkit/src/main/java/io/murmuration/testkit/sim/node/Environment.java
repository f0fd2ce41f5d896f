package io.murmuration.testkit.sim.node;

import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.actor.driver.ReplayMismatches;
import io.murmuration.actor.wait.WaitBudget;
import io.murmuration.core.apply.ReplayOverride;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.model.Redeployment;
import io.murmuration.testkit.sim.profile.JournalProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The network, timers and disk scheduling of a simulated node. The implementation decides when and whether each event
 * happens.
 */
public interface Environment {
    /** Nanoseconds since the start of the run. */
    long now();

    /** Sends a message between two actors of one node. */
    void post(SimNode node, ActorKind from, ActorKind to, Object message);

    /** Delivers a message to the current instance of an actor after a delay. Only random runs need it. */
    default void postLater(SimNode node, ActorKind to, long nanos, Object message) {
        throw new UnsupportedOperationException("This environment cannot delay " + message + ".");
    }

    /** Sends a message to an actor on another node. It may be lost. */
    void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message);

    /** Schedules an actor's timer for this time on its node's clock. */
    void wake(SimNode node, ActorKind actor, long localNanos);

    /** Starts an fsync. The environment calls {@link SimHost#synced} when it succeeds. */
    void sync(SimNode node);

    /** Starts journal recovery. The environment calls {@link SimNode#recovered} when it completes. */
    void recover(SimNode node);

    /** Calls {@link SimNode#begin} after the backoff of a failed replica, which the environment chooses. */
    void restartLater(SimNode node);

    /**
     * Called before each effect, so that the process can crash between two effects.
     *
     * @throws Crash if the process crashes
     */
    void beforeEffect(SimNode node);

    /** Whether the process dies at this step of filling a new table. */
    default boolean crashesInIngestion() {
        return false;
    }

    /** Runs background or disk work after a delay, unless the process dies first. */
    void aside(SimNode node, String what, Runnable end);

    /** Like {@link #aside}, for work on a whole snapshot. */
    default void snapshotWork(SimNode node, String what, Runnable end) {
        aside(node, what, end);
    }

    /** A node's Machine has folded a command of the entry at this index, which may keep it busy. */
    default void folded(SimNode node, long index) {}

    /** A node's Machine runs a fold, a dry run or a read. */
    default void works(SimNode node) {}

    /** How long the current step has worked. Its node's monotonic clock is that far ahead of {@link #now}. */
    default long worked() {
        return 0;
    }

    /** Whether the node's Store deletes obsolete records now. It may do so later, or never. */
    default boolean deletes(SimNode node) {
        return node.random().nextBoolean();
    }

    /** The limits of every node. */
    default NodeLimits limits() {
        return NodeLimits.WIDE;
    }

    /** The memory budget of each node at this time, in bytes. */
    default long heapBytesMax() {
        return Long.MAX_VALUE;
    }

    /** The limit of the logs and watch histories of a node, in bytes. */
    default long memoryBytesMax() {
        return Long.MAX_VALUE;
    }

    default JournalProfile journal() {
        return JournalProfile.DEFAULT;
    }

    /** Whether the read of the journal that ends now fails or misses a record. */
    default boolean failsRead() {
        return false;
    }

    /** Whether leaders automatically replace members that have lost their disks. */
    default boolean replacesLost() {
        return false;
    }

    /** The highest feature level that a node's current process allows. */
    default int featureLevel(SimNode node) {
        return FeatureLevel.LATEST;
    }

    /** The release of the state machine that a node's current process runs. */
    default StateMachine<?> machine(SimNode node) {
        return node.group().machine();
    }

    /** The codec of that release. */
    default Codec codec(SimNode node) {
        return new Redeployment(node.group().codec(), node.release());
    }

    /** Creates a new replica's test for the commands that it may append as a leader. */
    default Predicate<Encoded> decodeCheck(SimNode node) {
        return command -> true;
    }

    /** Creates the runner of a new replica's effect handlers, or returns null if there are none. */
    default @Nullable EffectRunner effects(SimNode node) {
        return null;
    }

    /** Where the nodes keep their entities. */
    default TableProfile tables() {
        throw new UnsupportedOperationException("This environment has no machine of entities.");
    }

    /** The largest piece of an entry that a new process sends. */
    default int pieceBytesMax() {
        return Integer.MAX_VALUE;
    }

    /** The most padding that an entity of a built-in machine gets. */
    default int paddingBytesMax() {
        return Integer.MAX_VALUE;
    }

    /** Whether the checkers see each fold. A replica then also runs the folds that production skips. */
    default boolean checksFolds() {
        return true;
    }

    default LeaderFolds leaderFolds() {
        throw new UnsupportedOperationException("This environment has no machine of entities.");
    }

    /** Runs a check inside a fold, whose caller would swallow its failure, and fails the step. */
    default void checked(Runnable check) {
        check.run();
    }

    /** Whether the members may have different states, so that a replica may stop as diverged. */
    default boolean mayDiverge() {
        return observer().hasForked();
    }

    /** Whether a node stands in for a release below the feature floor, so that others may refuse it. */
    default boolean meetsOlderPeers() {
        return false;
    }

    /** Whether a later release will replace the node's, so that its folds may throw. */
    default boolean isOutdated(SimNode node) {
        return false;
    }

    /** The application's own command inside a logged one. */
    default Object unwrapped(Command<?> command) {
        return command;
    }

    /** Whether a replica may get an entry that no dry run of its own release and history has accepted. */
    default boolean mayFailToFold(SimNode node) {
        return true;
    }

    /** What a starting replica shares with those of its process that have the same folds. By default there are none. */
    default ReplayMismatches mismatches(SimNode node) {
        return new ReplayMismatches();
    }

    /** The changed results that a starting replica accepts. */
    default List<ReplayOverride> replayOverrides() {
        return List.of();
    }

    default ElectionSettings election(SimNode node, Duration timeout) {
        return ElectionSettings.of(timeout);
    }

    /** A node that is shutting down gracefully has stopped this group. */
    default void relieved(SimNode node) {}

    /** The nodes that every node knows, in addition to the initial members. */
    default List<String> contacts() {
        return List.of();
    }

    /** The nodes that the application expects to be members, or null unless it places the group. */
    default @Nullable List<String> suggested() {
        return null;
    }

    /**
     * Whether an application starts the groups through a {@link SimGroupHost}. Otherwise they start with the process.
     */
    default boolean placesGroups() {
        return false;
    }

    /** Completes a caller's stage soon, unless the process dies first. */
    default void complete(SimNode node, Runnable completion) {
        throw new UnsupportedOperationException("This environment has no callers with stages.");
    }

    /** The limits that the waiters of a node's current process share. */
    default WaitBudget waitBudget(SimNode node) {
        throw new UnsupportedOperationException("This environment has no callers that wait.");
    }

    /** A leader has made its group quiescent. */
    default void quiesced() {}

    SimObserver observer();

    /** Thrown to crash a node's process between two effects. */
    final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public Crash() {
            super(null, null, false, false);
        }
    }

    /** The disk space for the log of each group. */
    default long logDiskBytesMax() {
        return journal().diskBytes();
    }
}
