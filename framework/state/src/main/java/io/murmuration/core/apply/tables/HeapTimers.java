package io.murmuration.core.apply.tables;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState.Hold;
import io.murmuration.core.model.ManagedState.Parked;
import io.murmuration.core.model.ManagedState.SetAside;
import io.murmuration.core.model.ManagedState.Timer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Keeps timers in the heap. */
public final class HeapTimers implements Timers {
    private static final Encoded NO_COMMAND = new Encoded(0, "", new byte[0]);

    private final Map<String, Timer> byKey = new HashMap<>();

    /** Each timer is in one of these four. */
    private final NavigableSet<Timer> inOrder = new TreeSet<>(FIRING_ORDER);

    private final NavigableSet<Timer> onClock = new TreeSet<>(FIRING_ORDER);
    private final NavigableSet<Timer> parked = new TreeSet<>(FIRING_ORDER);
    private final NavigableSet<Timer> setAside = new TreeSet<>(FIRING_ORDER);

    /** The parked timers again, by the name of the effect key that they wait for. */
    private final Map<String, NavigableSet<Timer>> queues = new LinkedHashMap<>();

    private long sequence;
    private long bytes;
    private long setAsideBytes;

    /** Takes timers in firing order. */
    public HeapTimers(List<Timer> restored) {
        for (Timer timer : restored) {
            put(timer);
            sequence = Math.max(sequence, timer.sequence() + 1);
        }
    }

    @Override
    public void schedule(String key, long dueMillis, Encoded command, @Nullable Hold hold) {
        put(new Timer(key, dueMillis, sequence++, command, hold));
    }

    @Override
    public void hold(Timer timer, @Nullable Hold hold) {
        put(new Timer(timer.key(), timer.dueMillis(), timer.sequence(), timer.command(), hold));
    }

    private void put(Timer timer) {
        unlist(byKey.put(timer.key(), timer));
        listOf(timer).add(timer);
        countBytes(timer, 1);
        if (timer.hold() instanceof Parked waits) {
            queues.computeIfAbsent(waits.queue(), queue -> new TreeSet<>(FIRING_ORDER))
                    .add(timer);
        }
    }

    @Override
    public void cancel(String key) {
        unlist(byKey.remove(key));
    }

    private void unlist(@Nullable Timer timer) {
        if (timer == null) {
            return;
        }
        listOf(timer).remove(timer);
        countBytes(timer, -1);
        if (timer.hold() instanceof Parked waits) {
            queues.computeIfPresent(waits.queue(), (name, queue) -> {
                queue.remove(timer);
                return queue.isEmpty() ? null : queue;
            });
        }
    }

    private void countBytes(Timer timer, int sign) {
        long size = (long) timer.key().length() + timer.command().size();
        bytes += sign * size;
        if (timer.hold() instanceof SetAside aside) {
            setAsideBytes += sign * (size + aside.why().length());
        }
    }

    private NavigableSet<Timer> listOf(Timer timer) {
        if (timer.isOnClock()) {
            return onClock;
        }
        return timer.hold() == null ? inOrder : timer.hold() instanceof Parked ? parked : setAside;
    }

    @Override
    @Nullable
    public Timer get(String key) {
        return byKey.get(key);
    }

    @Override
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

    @Override
    @Nullable
    public Timer firstIn(String queue) {
        NavigableSet<Timer> waiting = queues.get(queue);
        return waiting == null ? null : waiting.first();
    }

    @Override
    public int countIn(String queue) {
        NavigableSet<Timer> waiting = queues.get(queue);
        return waiting == null ? 0 : waiting.size();
    }

    /** The first page has all of them. */
    @Override
    public List<String> queuesAfter(String after) {
        return after.isEmpty() ? List.copyOf(queues.keySet()) : List.of();
    }

    @Override
    public void retryAll() {
        List.copyOf(setAside).forEach(timer -> hold(timer, null));
    }

    @Override
    public @Nullable Timer firstSetAside() {
        return setAside.isEmpty() ? null : setAside.first();
    }

    @Override
    public int setAsideCount() {
        return setAside.size();
    }

    @Override
    public long setAsideBytes() {
        return setAsideBytes;
    }

    @Override
    public List<String> awaitingQueues() {
        return queues.keySet().stream()
                .filter(queue -> Parked.causeOf(queue) != null)
                .toList();
    }

    @Override
    public int parkedCount() {
        return parked.size();
    }

    @Override
    @Nullable
    public Timer first() {
        return inOrder.isEmpty() ? null : inOrder.first();
    }

    @Override
    public int due(long elapsedMillis, int countMax) {
        return due(inOrder, elapsedMillis, countMax);
    }

    @Override
    public @Nullable Timer firstOnClock(long fromMillis) {
        return onClock.ceiling(before(fromMillis));
    }

    @Override
    public int dueOnClock(long fromMillis, long clockMillis, int countMax) {
        return due(onClock.tailSet(before(fromMillis), true), clockMillis, countMax);
    }

    /** Sorts before all timers that are due at this time. */
    private static Timer before(long millis) {
        return new Timer("", millis, Long.MIN_VALUE, NO_COMMAND);
    }

    private static int due(NavigableSet<Timer> list, long millis, int countMax) {
        int count = 0;
        for (Timer timer : list) {
            if (count == countMax || timer.dueMillis() > millis) {
                break;
            }
            count++;
        }
        return count;
    }

    @Override
    public int count() {
        return byKey.size();
    }

    @Override
    public List<Timer> copy() {
        List<Timer> all = new ArrayList<>(count());
        List.of(parked, setAside, inOrder, onClock).forEach(all::addAll);
        all.sort(FIRING_ORDER); // merges four runs in linear time
        return all;
    }

    /** The size of all keys and commands. */
    public long bytes() {
        return bytes;
    }
}
