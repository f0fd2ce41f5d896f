package io.murmuration.core.apply;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState.Timer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The pending timers, by key and in firing order. Timers that are due together fire in the order in which they were
 * scheduled. Replicated state. Not thread-safe.
 */
final class Timers {
    private static final Comparator<Timer> FIRING_ORDER = (one, other) -> one.dueMillis() == other.dueMillis()
            ? Long.compare(one.sequence(), other.sequence())
            : Long.compare(one.dueMillis(), other.dueMillis());

    private final Map<String, Timer> byKey = new HashMap<>();
    private final NavigableSet<Timer> inOrder = new TreeSet<>(FIRING_ORDER);
    private long sequence;

    /** Takes timers in firing order. */
    Timers(List<Timer> restored) {
        for (Timer timer : restored) {
            byKey.put(timer.key(), timer);
            inOrder.add(timer);
            sequence = Math.max(sequence, timer.sequence() + 1);
        }
    }

    /** Replaces any timer with this key. */
    void schedule(String key, long dueMillis, Encoded command) {
        Timer timer = new Timer(key, dueMillis, sequence++, command);
        Timer replaced = byKey.put(key, timer);
        if (replaced != null) {
            inOrder.remove(replaced);
        }
        inOrder.add(timer);
    }

    void cancel(String key) {
        Timer cancelled = byKey.remove(key);
        if (cancelled != null) {
            inOrder.remove(cancelled);
        }
    }

    /** The timer that fires next, or null if there is none. */
    @Nullable
    Timer first() {
        return inOrder.isEmpty() ? null : inOrder.first();
    }

    /** Counts the timers that are due at this elapsed time, up to a limit. */
    int due(long elapsedMillis, int countMax) {
        int count = 0;
        for (Timer timer : inOrder) {
            if (count == countMax || timer.dueMillis() > elapsedMillis) {
                break;
            }
            count++;
        }
        return count;
    }

    int count() {
        return byKey.size();
    }

    /** Copies the references, in firing order. */
    List<Timer> copy() {
        return List.copyOf(inOrder);
    }
}
