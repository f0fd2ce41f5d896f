package io.murmuration.core.client;

import io.murmuration.core.client.IntrusiveList.Link;
import io.murmuration.core.model.Deadline;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What is to be done at a time, the earliest first, and of two at the same time the one with the lower number. Mutable.
 * Nearly all callers wait equally long, so nearly every alarm is later than the others: then it is the next link of a
 * chain. Any other one has a place in a tree.
 *
 * @param <T> what it is that is to be done
 */
final class DeadlineQueue<T> {
    /**
     * One time at which something is to be done.
     *
     * @param <T> what it is
     */
    static final class Alarm<T> {
        private final long at;
        private final long number;
        private final T what;
        /** Its place in the chain, or null if it is in the tree. */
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

    /** Each later than the one before it. */
    private final IntrusiveList<Alarm<T>> ascending = new IntrusiveList<>();

    private final TreeSet<Alarm<T>> others = new TreeSet<>(Alarm::compare);

    /** From now on this is to be done at this time. The number is its own. */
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

    /** It is not to be done any more. To be said once; of no alarm it says nothing. */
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

    /** What is to be done first, or null. */
    @Nullable
    T first() {
        Alarm<T> first = firstAlarm();
        return first == null ? null : first.what;
    }

    /** When the first one is to be done, or never. */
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
