package io.murmuration.core.apply.tables;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState.Hold;
import io.murmuration.core.model.ManagedState.Timer;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pending timers, by key and in firing order. Timers that are due together fire in the order in which they were
 * scheduled. A timer that is held keeps its place in that order, among those that wait for the same. Replicated state.
 * Not thread-safe.
 */
public interface Timers {
    Comparator<Timer> FIRING_ORDER = (one, other) -> one.dueMillis() == other.dueMillis()
            ? Long.compare(one.sequence(), other.sequence())
            : Long.compare(one.dueMillis(), other.dueMillis());

    /** Replaces any timer with this key. */
    default void schedule(String key, long dueMillis, Encoded command) {
        schedule(key, dueMillis, command, null);
    }

    /** The same for a timer that is held from the start. */
    void schedule(String key, long dueMillis, Encoded command, @Nullable Hold hold);

    /** Holds a pending timer, or with null lets it fire. */
    void hold(Timer timer, @Nullable Hold hold);

    void cancel(String key);

    /** Lets all timers fire that are set aside. */
    void retryAll();

    @Nullable
    Timer get(String key);

    /** Finds a timer by its {@linkplain Timer#idOf id}. */
    @Nullable
    Timer named(String id);

    /** The timer that the next tick fires once it is due, or null if there is none. */
    @Nullable
    Timer first();

    /** Counts the timers that are due at this elapsed time, up to a limit. It may stop earlier if there are many. */
    int due(long elapsedMillis, int countMax);

    /** The earliest timer with a wall-clock time, or null. */
    default @Nullable Timer firstOnClock() {
        return firstOnClock(0);
    }

    /** The earliest timer with a wall-clock time that is not before this one, or null. The time is not negative. */
    @Nullable
    Timer firstOnClock(long fromMillis);

    /** Like {@link #due}, for the timers with a wall-clock time in a range. */
    int dueOnClock(long fromMillis, long clockMillis, int countMax);

    /** The earliest timer that is parked for an effect key, or null. */
    @Nullable
    Timer firstIn(String queue);

    /** Whether an earlier timer than this one is parked for an effect key. */
    default boolean isBehind(Timer timer, String queue) {
        Timer first = firstIn(queue);
        return first != null && FIRING_ORDER.compare(first, timer) < 0;
    }

    int countIn(String queue);

    /**
     * Returns a page of the names of the effect keys for which timers are parked, which is empty after the last.
     *
     * @param after the last name of the previous page, or empty
     */
    List<String> queuesAfter(String after);

    /** The queues of the timers that are parked for another cause than the backlog. There are only a few. */
    List<String> awaitingQueues();

    @Nullable
    Timer firstSetAside();

    int setAsideCount();

    /** The approximate size of the timers that are set aside. The first call may read all their rows. */
    long setAsideBytes();

    int parkedCount();

    int count();

    /** Returns all timers in firing order. */
    List<Timer> copy();
}
