package io.murmuration.core.apply.leader;

import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.internal.HeldWork;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Describes a Machine's timers, effects and idempotency keys, for metrics and {@code explain()}. Counters start at 0
 * with each Machine, and include replayed entries.
 *
 * @param supportedVersion the version that this node's state machine declares
 * @param overdueMillis how long the earliest timer has been due in the elapsed time that an entry would have now; 0 if
 *     none is due
 * @param effectBytes their approximate size
 * @param oldestEffectMillis the age of the oldest one in elapsed log time; 0 if there is none
 * @param keyBytes their approximate size, with replies
 * @param oldestKeyMillis the elapsed log time since the oldest was used; 0 if there is none
 * @param exceptions the commands that were rejected because their fold threw
 * @param emits whether the state machine declares effects
 * @param rejectsOnException whether it rejects a command whose fold throws
 * @param waits what has made no progress
 * @param blocked what waits for the backlog or for an operator
 * @param setting the work that this node's setting holds
 * @param stored the work that the group's stored hold names
 */
public record ManagedView(
        int version,
        int supportedVersion,
        int timers,
        long overdueMillis,
        long fired,
        int effects,
        long effectBytes,
        long oldestEffectMillis,
        Delivering delivering,
        int keys,
        long keyBytes,
        long oldestKeyMillis,
        long exceptions,
        boolean emits,
        boolean rejectsOnException,
        Waits waits,
        Blocked blocked,
        KeyLimit keyLimit,
        Set<HeldWork> setting,
        Set<HeldWork> stored,
        Clocks clocks) {

    /** The view of a Machine that has applied nothing. */
    public static final ManagedView EMPTY = new ManagedView(
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            new Delivering(0, 0, 0, 0, null),
            0,
            0,
            0,
            0,
            false,
            false,
            Waits.NONE,
            Blocked.NONE,
            KeyLimit.NONE,
            Set.of(),
            Set.of(),
            Clocks.FINE);

    /**
     * The signs of a wrong clock.
     *
     * @param aheadMillis by how much the log's time is ahead of both the clock of its last entry and that of this node
     * @param tooLateAtMillis the time, if timers with a wall-clock time wait because they are implausibly late;
     *     otherwise 0
     * @param leadMillis by how much this node's clock differs from the time that the voters agree on, or is behind the
     *     last entry. The age of an entry only lessens that, so a clock is or was wrong by at least as much
     */
    public record Clocks(long aheadMillis, long tooLateAtMillis, long leadMillis) {
        public static final Clocks FINE = new Clocks(0, 0, 0);
    }

    /** Adds the difference between this node's clock and the agreed time at which the view was taken. */
    public ManagedView withClockError(long millis) {
        Clocks found = new Clocks(clocks.aheadMillis, clocks.tooLateAtMillis, Math.max(clocks.leadMillis, millis));
        return new ManagedView(
                version,
                supportedVersion,
                timers,
                overdueMillis,
                fired,
                effects,
                effectBytes,
                oldestEffectMillis,
                delivering,
                keys,
                keyBytes,
                oldestKeyMillis,
                exceptions,
                emits,
                rejectsOnException,
                waits,
                blocked,
                keyLimit,
                setting,
                stored,
                found);
    }

    /** {@return what this node does not start} */
    public Set<HeldWork> held() {
        return HeldWork.union(setting, stored);
    }

    /**
     * The limit of idempotency keys.
     *
     * @param reached whether a new key may drop another early, or be refused
     * @param refuses whether the machine refuses it
     * @param followsDisk whether disk space on all members raises the limit
     * @param lowered whether the leader has lowered it for lack of memory
     * @param shortened whether keys that were dropped early would still be retained, as far as this replica has seen
     * @param partition the partition with the most keys and its separator, if the limit is reached; or else empty
     */
    public record KeyLimit(
            ManagedState.Retention retention,
            boolean reached,
            boolean refuses,
            boolean followsDisk,
            boolean lowered,
            boolean shortened,
            String partition) {
        /** The limit of a machine without partitions. */
        public KeyLimit(
                ManagedState.Retention retention,
                boolean reached,
                boolean refuses,
                boolean followsDisk,
                boolean lowered,
                boolean shortened) {
            this(retention, reached, refuses, followsDisk, lowered, shortened, "");
        }

        /** The limit of a Machine that has applied nothing. */
        public static final KeyLimit NONE =
                new KeyLimit(ManagedState.Retention.INITIAL, false, false, false, false, false);
    }

    /** {@return for how long a retry is recognized} */
    public long keyRetentionMillis() {
        return keyLimit.shortened() ? oldestKeyMillis : keyLimit.retention().millis();
    }

    /**
     * Pending work that cannot proceed.
     *
     * @param parked the timers that wait for the end of a temporary cause
     * @param setAside the timers that a leader could not read or apply
     * @param firstSetAside the earliest of those, or null
     * @param unreadable what this release cannot read
     * @param awaited the queues of timers that are parked for another cause than the backlog
     * @param dropped the timers and results that are lost because their folds threw
     * @param unrepeated the undone effects that a restored group has not repeated
     */
    public record Blocked(
            int parked,
            int setAside,
            ManagedState.@Nullable Timer firstSetAside,
            UnreadableValues.Counts unreadable,
            List<String> awaited,
            long dropped,
            long unrepeated) {
        /** Nothing is blocked. */
        public static final Blocked NONE = new Blocked(0, 0, null, UnreadableValues.Counts.NONE, List.of(), 0, 0);
    }

    /**
     * What this replica has seen waiting. All are unset for a state machine that has no {@link LeaderTasks} to do.
     *
     * @param term the term of the last applied entry
     * @param termMillis the time since this replica applied the first entry of that term
     * @param stuckMillis how long one effect has been the oldest in that term; 0 below twice the handler's timeout
     * @param copyingMillis how long the state has been copied for dry runs; negative if no copy is in progress
     * @param backlogFull which limit of the backlog is reached, as a sentence that may contain a key; null if none is
     */
    public record Waits(
            long term,
            long termMillis,
            long stuckMillis,
            long copyingMillis,
            @Nullable String backlogFull) {
        /** Nothing waits. */
        public static final Waits NONE = new Waits(0, 0, 0, -1, null);
    }

    /**
     * The attempts of this node. Only the two counters remain when its leadership ends.
     *
     * @param attempts the attempts that were started
     * @param failures the attempts that failed or timed out
     * @param failing the number of effects whose last attempt failed
     * @param longest one that holds up another partition, or else the one that has been failing longest, or null
     */
    public record Delivering(
            int running,
            long attempts,
            long failures,
            int failing,
            @Nullable Failing longest) {}

    /**
     * An effect whose last attempt failed.
     *
     * @param key the name of its key, which is the application's text
     * @param error the last failure, as a clause that may contain the application's text
     * @param resultWaits whether its handler has succeeded, and the group cannot take the result yet
     * @param suspended whether its handler's result was invalid, so that this leader does not retry it by itself
     * @param relayed whether it is a command for another shard
     * @param partitions its partition and another whose effect waits behind it, or empty if none is known
     */
    public record Failing(
            String key,
            String type,
            UUID id,
            int attempts,
            String error,
            boolean resultWaits,
            boolean suspended,
            boolean relayed,
            List<String> partitions) {
        /** An effect for a handler that holds up no other partition. */
        public Failing(String key, String type, UUID id, int attempts, String error, boolean resultWaits) {
            this(key, type, id, attempts, error, resultWaits, false, false, List.of());
        }
    }
}
