package io.murmuration.core.apply.tables;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState.Hold;
import io.murmuration.core.model.ManagedState.Parked;
import io.murmuration.core.model.ManagedState.Timer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The pending timers, by key and in firing order. Timers that are due together fire in the order in which they were
 * scheduled. A timer that is held keeps its place in that order, among those that wait for the same. Replicated state.
 * Not thread-safe.
 */
public final class Timers {
    private static final Comparator<Timer> FIRING_ORDER = (one, other) -> one.dueMillis() == other.dueMillis()
            ? Long.compare(one.sequence(), other.sequence())
            : Long.compare(one.dueMillis(), other.dueMillis());

    private final Map<String, Timer> byKey = new HashMap<>();

    /** Each timer is in one of these three. */
    private final NavigableSet<Timer> inOrder = new TreeSet<>(FIRING_ORDER);

    private final NavigableSet<Timer> parked = new TreeSet<>(FIRING_ORDER);
    private final NavigableSet<Timer> setAside = new TreeSet<>(FIRING_ORDER);

    /** The parked timers again, by the name of the effect key that they wait for. */
    private final Map<String, NavigableSet<Timer>> queues = new LinkedHashMap<>();

    private long sequence;

    /** Takes timers in firing order. */
    public Timers(List<Timer> restored) {
        for (Timer timer : restored) {
            put(timer);
            sequence = Math.max(sequence, timer.sequence() + 1);
        }
    }

    /** Replaces any timer with this key. */
    public void schedule(String key, long dueMillis, Encoded command) {
        put(new Timer(key, dueMillis, sequence++, command));
    }

    /** Holds a timer, or with null lets it fire. */
    public void hold(Timer timer, @Nullable Hold hold) {
        put(new Timer(timer.key(), timer.dueMillis(), timer.sequence(), timer.command(), hold));
    }

    private void put(Timer timer) {
        unlist(byKey.put(timer.key(), timer));
        listOf(timer).add(timer);
        if (timer.hold() instanceof Parked waits) {
            queues.computeIfAbsent(waits.queue(), queue -> new TreeSet<>(FIRING_ORDER))
                    .add(timer);
        }
    }

    public void cancel(String key) {
        unlist(byKey.remove(key));
    }

    private void unlist(@Nullable Timer timer) {
        if (timer == null) {
            return;
        }
        listOf(timer).remove(timer);
        if (timer.hold() instanceof Parked waits) {
            queues.computeIfPresent(waits.queue(), (name, queue) -> {
                queue.remove(timer);
                return queue.isEmpty() ? null : queue;
            });
        }
    }

    private NavigableSet<Timer> listOf(Timer timer) {
        return timer.hold() == null ? inOrder : timer.hold() instanceof Parked ? parked : setAside;
    }

    @Nullable
    public Timer get(String key) {
        return byKey.get(key);
    }

    /** Finds a timer by its id. Visits all of them unless the id is the key. */
    @Nullable
    public Timer named(String id) {
        Timer timer = byKey.get(id);
        return timer != null && Timer.idOf(id).equals(id)
                ? timer
                : byKey.values().stream()
                        .filter(each -> Timer.idOf(each.key()).equals(id))
                        .findAny()
                        .orElse(null);
    }

    /** The earliest timer that is parked for an effect key, or null. */
    @Nullable
    public Timer firstIn(String queue) {
        NavigableSet<Timer> waiting = queues.get(queue);
        return waiting == null ? null : waiting.first();
    }

    /** Whether an earlier timer than this one is parked for an effect key. */
    public boolean isBehind(Timer timer, String queue) {
        Timer first = firstIn(queue);
        return first != null && FIRING_ORDER.compare(first, timer) < 0;
    }

    public int countIn(String queue) {
        NavigableSet<Timer> waiting = queues.get(queue);
        return waiting == null ? 0 : waiting.size();
    }

    /** A view of the names of the effect keys for which timers are parked. */
    public Set<String> queues() {
        return queues.keySet();
    }

    public int parkedCount() {
        return parked.size();
    }

    /** A view of the timers that are set aside, in firing order. */
    public Collection<Timer> setAside() {
        return setAside;
    }

    /** The timer that the next tick fires once it is due, or null if there is none. */
    @Nullable
    public Timer first() {
        return inOrder.isEmpty() ? null : inOrder.first();
    }

    /** Counts the timers that are due at this elapsed time, up to a limit. */
    public int due(long elapsedMillis, int countMax) {
        int count = 0;
        for (Timer timer : inOrder) {
            if (count == countMax || timer.dueMillis() > elapsedMillis) {
                break;
            }
            count++;
        }
        return count;
    }

    public int count() {
        return byKey.size();
    }

    /** Copies the references, in firing order. */
    public List<Timer> copy() {
        List<Timer> all = new ArrayList<>(count());
        List.of(parked, setAside, inOrder).forEach(all::addAll);
        all.sort(FIRING_ORDER); // merges three runs in linear time
        return all;
    }
}
