package io.murmuration.core.client;

import io.murmuration.core.client.IntrusiveList.Link;
import io.murmuration.core.model.time.Deadline;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Orders items by deadline, and items with equal deadlines by number. Most callers use the same timeout, so most new
 * deadlines are the latest and are appended to a linked list. The others go into a tree. Not thread-safe.
 */
final class DeadlineQueue<T> {
    /** An item with its deadline. */
    static final class Alarm<T> {
        private final long at;
        private final long number;
        private final T what;
        /** Its link in the list, or null if it is in the tree. */
        private @Nullable Link<Alarm<T>> link;

        private Alarm(long at, long number, T what) {
            this.at = at;
            this.number = number;
            this.what = what;
        }

        private int compare(Alarm<T> other) {
            return at == other.at ? Long.compare(number, other.number) : Long.signum(at - other.at);
        }
    }

    private final IntrusiveList<Alarm<T>> ascending = new IntrusiveList<>();

    private final TreeSet<Alarm<T>> others = new TreeSet<>(Alarm::compare);

    /** Adds an item with a deadline. The number must be unique. */
    Alarm<T> set(long at, long number, T what) {
        Alarm<T> alarm = new Alarm<>(at, number, what);
        Link<Alarm<T>> latest = ascending.last();
        if (latest == null || latest.what.compare(alarm) < 0) {
            alarm.link = ascending.add(alarm);
        } else {
            others.add(alarm);
        }
        return alarm;
    }

    /** Removes an alarm. Call at most once per alarm; null is ignored. */
    void cancel(@Nullable Alarm<T> alarm) {
        if (alarm == null) {
            return;
        }
        if (alarm.link == null) {
            others.remove(alarm);
        } else {
            ascending.remove(alarm.link);
        }
    }

    void clear() {
        ascending.clear();
        others.clear();
    }

    boolean isEmpty() {
        return ascending.isEmpty() && others.isEmpty();
    }

    /** The item with the earliest deadline, or null. */
    @Nullable
    T first() {
        Alarm<T> first = firstAlarm();
        return first == null ? null : first.what;
    }

    /** The earliest deadline, or {@link Deadline#NEVER}. */
    long at() {
        Alarm<T> first = firstAlarm();
        return first == null ? Deadline.NEVER : first.at;
    }

    private @Nullable Alarm<T> firstAlarm() {
        Link<Alarm<T>> earliest = ascending.first();
        if (others.isEmpty()) {
            return earliest == null ? null : earliest.what;
        }
        Alarm<T> other = others.first();
        return earliest == null || other.compare(earliest.what) < 0 ? other : earliest.what;
    }
}
