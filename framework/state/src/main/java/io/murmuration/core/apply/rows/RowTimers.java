package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Hold;
import io.murmuration.core.model.ManagedState.Parked;
import io.murmuration.core.model.ManagedState.SetAside;
import io.murmuration.core.model.ManagedState.Timer;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.machine.internal.TimerKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps timers as rows. Each is in one {@link TimerList}. To retry all that are set aside, it lets their whole list
 * fire and starts another, so no entry rewrites an unbounded number of rows.
 */
public final class RowTimers implements Timers {
    /** With more timers than this, an entity's earliest is sought among the late ones instead of among its own. */
    private static final int BESIDE_MAX = 256;

    private final ManagedRows rows;
    private final ParkedQueues queues;
    private final TimerList parked;
    private final TimerList onClock;

    /** The scheduled timers, and then any that were retried together. */
    private final List<TimerList> firing = new ArrayList<>();

    private TimerList setAside;
    private long sequence;
    private long moves;

    public RowTimers(ManagedRows rows, RowCounters.OfTimers counters) {
        this.rows = rows;
        queues = new ParkedQueues(rows);
        counters.lists().forEach(list -> firing.add(new TimerList(rows, list.id(), list.count())));
        parked = firing.remove(0);
        onClock = firing.get(firing.size() - 1).id == RowCounters.TimerList.ON_CLOCK
                ? firing.remove(firing.size() - 1)
                : new TimerList(rows, RowCounters.TimerList.ON_CLOCK, 0);
        setAside = firing.remove(firing.size() - 1);
        sequence = counters.sequence();
    }

    public RowCounters.OfTimers counters() {
        return new RowCounters.OfTimers(
                sequence,
                lists().stream()
                        .map(list -> new RowCounters.TimerList(list.id, list.count()))
                        .toList());
    }

    private List<TimerList> lists() {
        List<TimerList> all = new ArrayList<>(firing.size() + 3);
        all.add(parked);
        all.addAll(firing);
        all.add(setAside);
        if (onClock.count() > 0) {
            all.add(onClock);
        }
        return all;
    }

    /** Takes over a timer from the heap, whose sequence is local. They must come in firing order. */
    public void adopt(Timer timer) {
        put(
                new Row(RowKind.TIMER_BY_ID.named(Timer.idOf(timer.key())), Row.DELETED),
                new Timer(timer.key(), timer.dueMillis(), sequence++, timer.command(), timer.hold()));
    }

    @Override
    public void schedule(String key, long dueMillis, Encoded command, @Nullable Hold hold) {
        Timer timer = new Timer(key, dueMillis, sequence++, command, hold);
        moves += hold == null || timer.isOnClock() ? 0 : 1;
        put(unlist(key), timer);
    }

    @Override
    public void hold(Timer timer, @Nullable Hold hold) {
        moves++;
        put(unlist(timer.key()), withHold(timer, hold));
    }

    /** How often this replica has moved a timer to another list. */
    long moves() {
        return moves;
    }

    private static Timer withHold(Timer timer, @Nullable Hold hold) {
        return new Timer(timer.key(), timer.dueMillis(), timer.sequence(), timer.command(), hold);
    }

    @Override
    public void cancel(String key) {
        Row byId = unlist(key);
        if (!byId.isDeleted()) {
            rows.delete(byId);
        }
    }

    private void put(Row byId, Timer timer) {
        rows.replace(byId, listFor(timer).add(timer));
        if (timer.hold() instanceof Parked waits) {
            queues.add(waits.queue(), timer);
        }
    }

    private TimerList listFor(Timer timer) {
        if (timer.isOnClock()) {
            return onClock;
        }
        return timer.hold() == null ? firing.get(0) : timer.hold() instanceof Parked ? parked : setAside;
    }

    /** Deletes all rows of any timer with this key, except the one that it returns. */
    private Row unlist(String key) {
        Row byId = byId(Timer.idOf(key));
        if (!byId.isDeleted()) {
            Row row = rows.get(byId.value());
            Timer timer = RowFormat.timer(row);
            for (TimerList list : lists()) {
                if (list.id == listOf(row)) {
                    list.remove(row);
                }
            }
            firing.subList(1, firing.size()).removeIf(list -> list.count() == 0);
            if (timer.hold() instanceof Parked waits) {
                queues.remove(waits.queue(), timer);
            }
        }
        return byId;
    }

    private Row byId(String id) {
        byte[] key = RowKind.TIMER_BY_ID.named(id);
        return id.isEmpty() || count() == 0 ? new Row(key, Row.DELETED) : rows.get(key);
    }

    private static long listOf(Row row) {
        return RowKind.numberIn(row.key(), 3);
    }

    /** The row of a timer whose list was retried still says why it was set aside. */
    private Timer timerOf(Row row) {
        Timer timer = RowFormat.timer(row);
        return timer.hold() instanceof SetAside && listOf(row) != setAside.id ? withHold(timer, null) : timer;
    }

    @Override
    public void retryAll() {
        firing.add(setAside);
        setAside = new TimerList(rows, setAside.id + 1, 0);
    }

    @Override
    public @Nullable Timer get(String key) {
        return named(Timer.idOf(key));
    }

    @Override
    public @Nullable Timer named(String id) {
        Row byId = byId(id);
        return byId.isDeleted() ? null : timerOf(rows.get(byId.value()));
    }

    @Override
    public @Nullable Timer first() {
        Timer earliest = null;
        for (TimerList list : firing) {
            Timer first = list.first();
            if (first != null && (earliest == null || FIRING_ORDER.compare(first, earliest) < 0)) {
                earliest = first;
            }
        }
        return earliest == null || earliest.hold() == null ? earliest : withHold(earliest, null);
    }

    @Override
    public int due(long elapsedMillis, int countMax) {
        int due = 0;
        for (TimerList list : firing) {
            due += list.due(elapsedMillis);
        }
        return Math.min(due, countMax);
    }

    @Override
    public @Nullable Timer firstOnClock(long fromMillis) {
        return onClock.firstFrom(fromMillis);
    }

    @Override
    public int dueOnClock(long fromMillis, long clockMillis, int countMax) {
        return onClock.dueFrom(fromMillis, clockMillis, countMax);
    }

    /** The earliest timer with a wall-clock time of the entity that has this one. */
    public Timer firstOnClockBeside(Timer timer) {
        TimerKey key = TimerKey.of(timer.key());
        if (key == null) {
            return timer;
        }
        List<Timer> own = new ArrayList<>(List.of(timer));
        String prefix = TimerKey.prefix(key.kind(), key.entity());
        if (!scanPrefix(prefix, BESIDE_MAX, each -> own.add(each) && own.size() <= BESIDE_MAX + 1)) {
            return own.stream().filter(Timer::isOnClock).min(FIRING_ORDER).orElseThrow();
        }
        Row first = rows.scan(
                onClock.prefix(), onClock.prefix(), row -> !timerOf(row).key().startsWith(prefix));
        return first == null ? timer : timerOf(first);
    }

    /** Visits the timers that are due within a time, unless they are set aside. The visitor must change no timer. */
    public void dueWithin(long millis, LogTime now, Consumer<Timer> visitor) {
        for (TimerList list : lists()) {
            if (list.id != setAside.id && list.count() > 0) {
                rows.scan(list.prefix(), list.prefix(), row -> {
                    Timer timer = timerOf(row);
                    boolean due = timer.dueInMillis(now.elapsedMillis(), now.clockMillis()) <= millis;
                    if (due) {
                        visitor.accept(timer);
                    }
                    return due;
                });
            }
        }
    }

    private ParkedQueues.@Nullable Queue queue(String name) {
        return parked.count() == 0 ? null : queues.get(name);
    }

    @Override
    public @Nullable Timer firstIn(String name) {
        ParkedQueues.Queue queue = queue(name);
        return queue == null ? null : timerOf(rows.get(parked.keyOf(queue.dueMillis(), queue.sequence())));
    }

    @Override
    public int countIn(String name) {
        ParkedQueues.Queue queue = queue(name);
        return queue == null ? 0 : queue.count();
    }

    @Override
    public List<String> queuesAfter(String after) {
        return parked.count() == 0 ? List.of() : rows.namesAfter(RowKind.PARKED_QUEUE, after);
    }

    @Override
    public @Nullable Timer firstSetAside() {
        return setAside.first();
    }

    @Override
    public int setAsideCount() {
        return setAside.count();
    }

    @Override
    public long setAsideBytes() {
        return setAside.bytes();
    }

    @Override
    public List<String> awaitingQueues() {
        return queuesAfter(Parked.AWAITING).stream()
                .filter(queue -> Parked.causeOf(queue) != null)
                .toList();
    }

    @Override
    public int parkedCount() {
        return parked.count();
    }

    @Override
    public int count() {
        int count = parked.count() + setAside.count() + onClock.count();
        for (TimerList list : firing) {
            count += list.count();
        }
        return count;
    }

    @Override
    public List<Timer> copy() {
        List<Timer> all = new ArrayList<>();
        rows.scan(RowKind.TIMER.key(), RowKind.TIMER.key(), row -> all.add(timerOf(row)));
        all.sort(FIRING_ORDER);
        return all;
    }

    /** Returns the timers that follow one in firing order, or with a negative sequence the first ones. */
    public RowPage<Timer> page(long afterDueMillis, long afterSequence, int limit) {
        List<byte[]> keys = new ArrayList<>();
        for (TimerList list : lists()) {
            int end = keys.size() + Math.min(list.count(), limit + 1);
            if (list.count() > 0) {
                byte[] after = afterSequence < 0 ? list.prefix() : list.keyOf(afterDueMillis, afterSequence);
                rows.scan(list.prefix(), after, row -> keys.add(row.key()) && keys.size() < end);
            }
        }
        keys.sort(Comparator.<byte[]>comparingLong(key -> RowKind.numberIn(key, 2))
                .thenComparingLong(key -> RowKind.numberIn(key, 1)));
        List<RowPage.Item<Timer>> items = new ArrayList<>();
        for (long bytes = 0; items.size() < Math.min(limit, keys.size()) && bytes < RowPage.BYTES_MAX; ) {
            Row row = rows.get(keys.get(items.size()));
            bytes += row.value().length;
            items.add(new RowPage.Item<>(timerOf(row), RowKind.numberIn(row.key(), 1), 0));
        }
        return new RowPage<>(count(), items, items.size() < keys.size());
    }

    /** The timer with a key in an earlier version of the rows, or null. */
    public static @Nullable Timer in(RowTable table, String key) {
        byte[] row = table.valueOf(RowKind.TIMER_BY_ID.named(Timer.idOf(key)));
        return row.length == 0 ? null : RowFormat.timer(new Row(row, table.valueOf(row)));
    }

    /**
     * Visits the timers whose keys have a prefix. Returns whether it has stopped early, as it does after many others.
     */
    public boolean scanPrefix(String prefix, int othersMax, Predicate<Timer> continues) {
        int[] left = {othersMax};
        Predicate<Row> visit = byId -> {
            Timer timer = timerOf(rows.get(byId.value()));
            return timer.key().startsWith(prefix) ? continues.test(timer) : left[0]-- > 0;
        };
        // The id of a long key is a hash, which does not show its prefix.
        for (String start : prefix.startsWith(ManagedState.HASHED)
                ? List.of(ManagedState.HASHED)
                : List.of(prefix, ManagedState.HASHED)) {
            byte[] from = RowKind.TIMER_BY_ID.named(start);
            Row exact = rows.get(from);
            if ((!exact.isDeleted() && !visit.test(exact)) || rows.scan(from, from, visit) != null) {
                return true;
            }
        }
        return false;
    }
}
