package io.murmuration.core.apply.rows;

import io.murmuration.core.model.ManagedState.Timer;
import io.murmuration.core.model.table.Row;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rows of timers that wait for the same, in firing order. It keeps the keys of the earliest in the heap, and reads
 * further ones from where it has stopped, so it does not step over those that have fired. Not thread-safe.
 */
final class TimerList {
    private static final int READ_ROWS = 64;

    /** It keeps this many keys only while their timers are due. */
    private static final int DUE_MAX = 1_024;

    final long id;

    private final ManagedRows rows;

    /** The keys of all rows up to {@link #readUntil}. */
    private final NavigableSet<byte[]> earliest = new TreeSet<>(Arrays::compareUnsigned);

    private byte[] readUntil;
    private int count;
    private @Nullable Timer first;

    /** No timer is due from the first of these times until before the second, so {@link #firstFrom} skips that. */
    private long gapFromMillis;

    private long gapUntilMillis;

    /** The timer that follows the gap, if it is known. */
    private @Nullable Timer afterGap;

    /** Negative until it is needed. It is not stored, because sizes differ between releases. */
    private long bytes = -1;

    TimerList(ManagedRows rows, long id, int count) {
        this.rows = rows;
        this.id = id;
        this.count = count;
        this.readUntil = prefix();
    }

    byte[] prefix() {
        return RowKind.TIMER.key(id);
    }

    byte[] keyOf(long dueMillis, long sequence) {
        return RowKind.TIMER.key(id, dueMillis, sequence);
    }

    int count() {
        return count;
    }

    long bytes() {
        if (bytes < 0) {
            long[] sum = {0};
            rows.scan(prefix(), prefix(), row -> (sum[0] += row.value().length) > 0);
            bytes = sum[0];
        }
        return bytes;
    }

    /** Returns the key of the new row. */
    byte[] add(Timer timer) {
        byte[] key = keyOf(timer.dueMillis(), timer.sequence());
        byte[] value = RowFormat.ofTimer(timer);
        rows.insert(key, value);
        bytes += bytes < 0 ? 0 : value.length;
        boolean beyond = Arrays.compareUnsigned(key, readUntil) > 0;
        if (!beyond || earliest.size() == count) {
            readUntil = beyond ? key : readUntil;
            earliest.add(key);
            first = null;
            if (earliest.size() > 2 * READ_ROWS) {
                earliest.pollLast();
                readUntil = earliest.last();
            }
        }
        if (timer.dueMillis() >= gapFromMillis && timer.dueMillis() < gapUntilMillis) {
            gapUntilMillis = timer.dueMillis();
            afterGap = null;
        }
        count++;
        return key;
    }

    void remove(Row row) {
        rows.delete(row);
        count--;
        afterGap = null;
        bytes -= bytes < 0 ? 0 : row.value().length;
        if (earliest.remove(row.key())) {
            first = null;
        }
    }

    @Nullable
    Timer first() {
        if (first == null && count > 0) {
            if (earliest.isEmpty()) {
                readMore();
            }
            first = RowFormat.timer(rows.get(earliest.first()));
        }
        return first;
    }

    /** Counts the timers that are due, up to about {@link #DUE_MAX}. */
    int due(long millis) {
        byte[] last = keyOf(millis, Long.MAX_VALUE);
        while (earliest.size() < Math.min(count, DUE_MAX) && Arrays.compareUnsigned(readUntil, last) < 0) {
            readMore();
        }
        return earliest.headSet(last, true).size();
    }

    /** The first timer that is not due before a time, or null. */
    @Nullable
    Timer firstFrom(long millis) {
        Timer head = first();
        if (head == null || head.dueMillis() >= millis) {
            return head;
        }
        if (millis < gapFromMillis || millis > gapUntilMillis) {
            gapFromMillis = millis;
            gapUntilMillis = millis;
            afterGap = null;
        }
        if (afterGap == null && gapUntilMillis != Long.MAX_VALUE) {
            Row row = rows.scan(prefix(), keyBefore(gapUntilMillis), any -> false);
            afterGap = row == null ? null : RowFormat.timer(row);
            gapUntilMillis = afterGap == null ? Long.MAX_VALUE : afterGap.dueMillis();
        }
        return afterGap;
    }

    /** Counts the timers that are due from one time up to another. It may stop before the limit if there are many. */
    int dueFrom(long fromMillis, long untilMillis, int countMax) {
        Timer start = firstFrom(fromMillis);
        if (start == null || start.dueMillis() > untilMillis) {
            return 0;
        }
        if (start.equals(first())) {
            return Math.min(due(untilMillis), countMax);
        }
        int[] due = {0};
        rows.scan(
                prefix(),
                keyBefore(start.dueMillis()),
                row -> RowKind.numberIn(row.key(), 2) <= untilMillis && ++due[0] < countMax);
        return due[0];
    }

    private byte[] keyBefore(long dueMillis) {
        return keyOf(dueMillis - 1, Long.MAX_VALUE);
    }

    private void readMore() {
        int wanted = Math.min(count, earliest.size() + READ_ROWS);
        Row last = rows.scan(prefix(), readUntil, row -> {
            earliest.add(row.key());
            readUntil = row.key();
            return earliest.size() < wanted;
        });
        if (last == null) {
            throw RowInput.corrupt();
        }
    }
}
