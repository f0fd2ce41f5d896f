package io.murmuration.machine;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;

/**
 * The metadata of the log entry that a fold applies. It is identical on every node and at every replay, so it gives a
 * fold deterministic time, randomness and ids. Only the first four components count for {@code equals} and
 * {@code toString}.
 *
 * <p>Only those four are encoded, too. A {@code Meta} that is kept in a state, command or reply loses its
 * {@link #clock()}, {@link #id()}, {@link #newRandom()}, {@link #version()} and {@link #caller()} when it is decoded,
 * so replicas that used them later would diverge. Call them in the fold that receives the {@code Meta}, and store the
 * results.
 *
 * @param index the entry's log index
 * @param term the term of the leader that created the entry
 * @param time the latest wall-clock time that any leader has had up to this entry. It never goes backwards (§8), so it
 *     stalls after a clock was ahead. {@link #clock()} does not
 * @param elapsed the sum of the steps of the leaders' clocks, each capped at 10 s. Use it for expiry: a clock that
 *     jumps ahead can neither expire everything at once nor suspend expiry after it is set back
 * @param group the random id of the group that logged the entry; a restored or recovered group has a new one
 * @param version the machine version that is active at this entry; 0 until one is activated
 * @param stamp the leader's clock in milliseconds, or 0 in streams and in entries from below feature level 4. Sharding
 *     tells the histories of a shard apart by it. In a fold, use {@link #clock()}
 * @param caller the authenticated name under which an HTTP API has sent the command, also in the folds that it calls.
 *     It is empty for timers, sent commands, answers and Java clients, and in entries from below feature level 7
 * @param step 0 in the entry's own fold, and counts from 1 in those that it {@linkplain Rows#call calls}. Each step has
 *     its own ids and random numbers
 */
public record Meta(
        long index,
        long term,
        Instant time,
        Duration elapsed,
        UUID group,
        int version,
        long stamp,
        Optional<String> caller,
        int step) {
    private static final UUID NO_GROUP = new UUID(0, 0);

    /** Accepts a null group and caller, which a value that was stored without them is decoded with. */
    public Meta {
        group = Objects.requireNonNullElse(group, NO_GROUP);
        caller = Objects.requireNonNullElse(caller, Optional.empty());
    }

    /**
     * Creates the metadata of an entry without a caller.
     *
     * @param index the entry's log index
     * @param term the term of the leader that created the entry
     * @param time the leader's wall-clock time
     * @param elapsed the elapsed log time
     * @param group the id of the group
     * @param version the machine version
     * @param stamp the leader's clock
     */
    public Meta(long index, long term, Instant time, Duration elapsed, UUID group, int version, long stamp) {
        this(index, term, time, elapsed, group, version, stamp, Optional.empty(), 0);
    }

    /**
     * Creates the metadata of an entry without a stamp.
     *
     * @param index the entry's log index
     * @param term the term of the leader that created the entry
     * @param time the leader's wall-clock time
     * @param elapsed the elapsed log time
     * @param group the id of the group
     * @param version the machine version
     */
    public Meta(long index, long term, Instant time, Duration elapsed, UUID group, int version) {
        this(index, term, time, elapsed, group, version, 0);
    }

    /**
     * Creates the metadata of an entry outside any group, at machine version 0.
     *
     * @param index the entry's log index
     * @param term the term of the leader that created the entry
     * @param time the leader's wall-clock time
     * @param elapsed the elapsed log time
     */
    public Meta(long index, long term, Instant time, Duration elapsed) {
        this(index, term, time, elapsed, NO_GROUP, 0);
    }

    /**
     * {@return a copy with a caller, for a test that applies a command itself}
     *
     * @param name the caller's name
     */
    public Meta withCaller(String name) {
        return new Meta(index, term, time, elapsed, group, version, stamp, Optional.of(name), step);
    }

    /**
     * Returns the leader's wall-clock time. Use it for dates, and with {@link Applied#scheduleAt}. Unlike
     * {@link #time}, it follows a clock that is set back by more than 10 s, so it recovers from one that was ahead. It
     * waits out a smaller step, such as the difference between two leaders.
     *
     * @return the same instant on every node and at every replay; in streams and in entries from below feature level 4,
     *     {@link #time}
     */
    public Instant clock() {
        return stamp == 0 ? time : Instant.ofEpochMilli(stamp);
    }

    /**
     * Returns an id that no other entry or step gets, in this or any other group, even after a restore. It is no
     * secret.
     *
     * @return the same as {@code id(0)}
     */
    public UUID id() {
        return id(0);
    }

    /**
     * Returns one of this entry's ids, for a fold that needs several.
     *
     * @param number selects the id; effects use the negative numbers, starting with -1
     * @return an id that is the same on every node and at every replay
     */
    public UUID id(int number) {
        ByteBuffer name = ByteBuffer.allocate(4 * Long.BYTES + (step == 0 ? 1 : 2) * Integer.BYTES)
                .putLong(group.getMostSignificantBits())
                .putLong(group.getLeastSignificantBits())
                .putLong(index)
                .putLong(term)
                .putInt(number);
        return UUID.nameUUIDFromBytes((step == 0 ? name : name.putInt(step)).array());
    }

    /**
     * Returns a new random number generator that is seeded from the group, the index, the term and the step. Each call
     * restarts the same sequence. Other entries and other groups, such as the shards of a service, get unrelated
     * sequences. The numbers are no secret.
     *
     * @return a generator that produces the same numbers on every node, at every replay and on every JDK
     */
    public Random newRandom() {
        return new EntryRandom(group, index, term, step);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Meta that
                && index == that.index
                && term == that.term
                && Objects.equals(time, that.time)
                && Objects.equals(elapsed, that.elapsed);
    }

    /** Equals that of a record with the first four components, so that replaying a log gives the same state. */
    @Override
    public int hashCode() {
        int hash = 31 * Long.hashCode(index) + Long.hashCode(term);
        return 31 * (31 * hash + Objects.hashCode(time)) + Objects.hashCode(elapsed);
    }

    @Override
    public String toString() {
        return "Meta[index=" + index + ", term=" + term + ", time=" + time + ", elapsed=" + elapsed + "]";
    }
}
