package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Retention;
import io.murmuration.core.model.ManagedState.Timer;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps idempotency keys as rows, in the order of their use. It retains exactly the keys that the heap would. Dropping
 * keys only moves two bounds, and each entry then deletes a few of their rows, so none has unbounded work.
 *
 * <p>A row's position and its key's size give the position of the next, so no scan steps over deleted rows. The rows
 * that are written in random order hold only a position, which keeps compactions cheap.
 */
public final class RowKeys implements IdempotencyKeys {
    /** More than an entry can add. Replicas compare their rows, so it must never change. */
    private static final int DELETIONS_PER_ENTRY = 8;

    /** It must never change either. */
    private static final int EVICTED_BYTES_PER_ENTRY = 4 << 10;

    private final ManagedRows rows;
    private final OldestKeys oldest;
    private Retention retention;

    // See RowCounters.OfKeys.
    private long first;
    private long end;
    private long retainedFrom;
    private long retainedSinceMillis;
    private int count;
    private long repliesFrom;
    private long replyBytes;

    /** No key was used before this time. It saves a read at most entries. */
    private long oldestMillis;

    /** The spellings of the latest command's key that have no row. It saves a second read when they are added. */
    private final List<String> absent = new ArrayList<>();

    public RowKeys(ManagedRows rows, Retention retention, RowCounters.OfKeys counters) {
        this.rows = rows;
        this.oldest = new OldestKeys(rows);
        this.retention = retention;
        first = counters.first();
        end = counters.end();
        retainedFrom = counters.retainedFrom();
        retainedSinceMillis = counters.retainedSinceMillis();
        count = counters.count();
        repliesFrom = counters.repliesFrom();
        replyBytes = counters.replyBytes();
    }

    /** The heap of the keys that have been read ahead of their deletion. */
    public long cachedBytes() {
        return oldest.heapBytes();
    }

    public RowCounters.OfKeys counters() {
        return new RowCounters.OfKeys(first, end, retainedFrom, retainedSinceMillis, count, repliesFrom, replyBytes);
    }

    @Override
    public void at(long elapsedMillis) {
        retainedSinceMillis = Math.max(retainedSinceMillis, elapsedMillis - retention.millis());
    }

    private boolean isRetained(long position, long usedMillis) {
        return position >= retainedFrom && usedMillis >= retainedSinceMillis;
    }

    private Row rowAt(long position) {
        return rows.get(RowKind.KEY.key(position));
    }

    private static byte[] nameOf(String key) {
        return RowKind.KEY_BY_NAME.named(Timer.idOf(key));
    }

    private static byte[] valueOf(long position) {
        return new RowOutput().number(position).finish();
    }

    @Override
    public ManagedState.@Nullable Key get(String name) {
        return retainedUnder(rows.get(nameOf(name)));
    }

    @Override
    public ManagedState.@Nullable Key firstOf(List<String> spellings) {
        absent.clear();
        for (String spelling : spellings) {
            Row named = rows.get(nameOf(spelling));
            ManagedState.Key used = retainedUnder(named);
            if (used != null) {
                return used;
            }
            if (named.isDeleted()) {
                absent.add(spelling);
            }
        }
        return null;
    }

    @Override
    public boolean areKnownAbsent(List<String> spellings) {
        return absent.equals(spellings);
    }

    @Override
    public void assumeAbsent(List<String> spellings) {
        absent.clear();
        absent.addAll(spellings);
    }

    private ManagedState.@Nullable Key retainedUnder(Row named) {
        if (named.isDeleted()) {
            return null;
        }
        long position = new RowInput(named.value()).number();
        ManagedState.Key key = RowFormat.key(rowAt(position).value());
        return isRetained(position, key.elapsedMillis()) ? key : null;
    }

    /** Takes over a key from the heap. They must come oldest first. */
    public void adopt(ManagedState.Key key) {
        assumeAbsent(List.of(key.key()));
        add(key);
        repliesFrom = replyBytes == 0 ? end : repliesFrom;
    }

    @Override
    public void add(ManagedState.Key key) {
        byte[] name = nameOf(key.key());
        Row named = absent.removeIf(key.key()::equals) ? new Row(name, Row.DELETED) : rows.get(name);
        if (!named.isDeleted()) {
            rewriteWithoutReply(rowAt(new RowInput(named.value()).number()), true);
        }
        rows.replace(named, valueOf(end));
        rows.insert(RowKind.KEY.key(end), RowFormat.ofKey(rows.owner(), key, false));
        end += IdempotencyKeys.sizeOf(key.key());
        replyBytes += IdempotencyKeys.sizeOf(key.reply());
        count++;
        retain(retention);
        evictReplies(2L * (IdempotencyKeys.sizeOf(key.key()) + IdempotencyKeys.sizeOf(key.reply())));
    }

    /** Frees about {@code bytesMax} at most, because a limit that was lowered may be exceeded by any amount. */
    private void evictReplies(long bytesMax) {
        long target = Math.max(retention.bytes(), bytes() - bytesMax);
        repliesFrom = Math.max(repliesFrom, first);
        while (bytes() > target && repliesFrom < end) {
            repliesFrom += IdempotencyKeys.sizeOf(
                    rewriteWithoutReply(rowAt(repliesFrom), false).key());
        }
    }

    private ManagedState.Key rewriteWithoutReply(Row row, boolean supersedes) {
        ManagedState.Key key = RowFormat.key(row.value());
        replyBytes -= IdempotencyKeys.sizeOf(key.reply());
        boolean superseded = supersedes || RowFormat.isSuperseded(row.value());
        byte[] value = RowFormat.ofKey(RowFormat.owner(row.value()), IdempotencyKeys.withoutReply(key), superseded);
        rows.replace(row, value);
        oldest.rewritten(new Row(row.key(), value));
        return key;
    }

    /**
     * Deletes the rows of a few dropped keys, and then the replies beyond a lowered limit. Called once after each
     * entry.
     */
    public void deleteDropped() {
        if (first >= retainedFrom && bytes() > retention.bytes()) {
            evictReplies(EVICTED_BYTES_PER_ENTRY);
        }
        for (int left = DELETIONS_PER_ENTRY; left > 0 && count > 0; left--) {
            if (first >= retainedFrom && oldestMillis >= retainedSinceMillis) {
                return;
            }
            OldestKeys.Stored key = oldest.at(first);
            oldestMillis = key.elapsedMillis();
            if (isRetained(first, key.elapsedMillis())) {
                return;
            }
            rows.delete(RowKind.KEY.key(first), key.length());
            if (!key.superseded()) {
                rows.delete(new Row(nameOf(key.key()), valueOf(first)));
            }
            first = key.next();
            replyBytes -= key.replyBytes();
            count--;
            oldest.advance(first, end);
        }
    }

    @Override
    public void retain(Retention next) {
        retention = next;
        retainedFrom = Math.max(retainedFrom, end - next.bytes() / 2);
    }

    @Override
    public Retention retention() {
        return retention;
    }

    @Override
    public ManagedState.@Nullable Key oldest() {
        if (count == 0) {
            return null;
        }
        Row row = first >= retainedFrom
                ? rowAt(first)
                : rows.scan(RowKind.KEY.key(), RowKind.KEY.key(retainedFrom - 1), any -> false);
        return row == null ? null : RowFormat.key(row.value());
    }

    /** Unlike {@link #oldest}, this may be a key that was dropped for room. */
    public ManagedState.@Nullable Key oldestStored() {
        return count == 0 ? null : RowFormat.key(rowAt(first).value());
    }

    @Override
    public int count() {
        return count;
    }

    @Override
    public long keyBytes() {
        return end - Math.max(first, retainedFrom);
    }

    @Override
    public long expiredBytes() {
        long position = first;
        for (int left = 2 * DELETIONS_PER_ENTRY; left > 0 && position < end; left--) {
            OldestKeys.Stored key = oldest.at(position);
            if (isRetained(position, key.elapsedMillis())) {
                break;
            }
            position = key.next();
        }
        return Math.max(0, position - Math.max(first, retainedFrom));
    }

    @Override
    public long bytes() {
        return keyBytes() + replyBytes;
    }

    @Override
    public List<ManagedState.Key> copy() {
        List<ManagedState.Key> all = new ArrayList<>();
        rows.scan(RowKind.KEY.key(), RowKind.KEY.key(), row -> {
            ManagedState.Key key = RowFormat.key(row.value());
            return !isRetained(RowKind.numberIn(row.key(), 1), key.elapsedMillis()) || all.add(key);
        });
        return all;
    }

    @Override
    public boolean exceedsLimit() {
        return first < retainedFrom || bytes() > retention.bytes();
    }
}
