package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Retention;
import io.murmuration.core.model.ManagedState.Timer;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Partitions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps idempotency keys as rows, in the order of their use. It retains exactly the keys that the heap would. Dropping
 * keys only moves two bounds, and each entry then deletes a few of their rows, so none has unbounded work.
 *
 * <p>A row's position and its key's size give the position of the next, so no scan steps over deleted rows. The rows
 * that are written in random order hold only a position, which keeps compactions cheap.
 *
 * <p>Once a leader has logged a partition rule, room is made by evicting the oldest keys and replies of the largest
 * partition instead, a few in each entry. If even that one is small, the oldest of all are evicted. Keys from before
 * the rule are first listed by their entities, also a few at a time, and nothing is evicted until all are.
 */
public final class RowKeys implements IdempotencyKeys {
    /** More than an entry can add. Replicas compare their rows, so it must never change. */
    private static final int DELETIONS_PER_ENTRY = 8;

    /** It must never change either. */
    private static final int EVICTED_BYTES_PER_ENTRY = 4 << 10;

    /** How many earlier keys an entry lists by partition. It must never change either. */
    private static final int LISTED_PER_ENTRY = 32;

    private final ManagedRows rows;
    private final KeyPartitions partitions;
    private final KeyGaps gaps;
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

    // See RowCounters.OfPartitions.
    private boolean partitioned;
    private char separator;
    private boolean refuses;
    private long listedUntil;

    /** The owner of the entry's keys if its fold has reached no entity; may be empty. */
    private String charged = "";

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
        partitions = new KeyPartitions(rows);
        gaps = new KeyGaps(rows, counters.partitions().gapBytes());
        partitioned = counters.partitions().active();
        separator = counters.partitions().separator();
        refuses = counters.partitions().refuses();
        listedUntil = counters.partitions().listedUntil();
    }

    /** The heap of the keys that have been read ahead of their deletion. */
    public long cachedBytes() {
        return oldest.heapBytes();
    }

    /** Estimates the rows that list the keys by partition: a link for each, and its part of the others. */
    public long partitionRows() {
        return partitioned ? 2L * count : 0;
    }

    public RowCounters.OfKeys counters() {
        return new RowCounters.OfKeys(
                first,
                end,
                retainedFrom,
                retainedSinceMillis,
                count,
                repliesFrom,
                replyBytes,
                new RowCounters.OfPartitions(partitioned, separator, refuses, listedUntil, gaps.bytes()));
    }

    @Override
    public void charge(KeyedCommand.@Nullable Account account) {
        if (account != null && !partitioned) {
            partitioned = true;
            listedUntil = first;
            oldest.clear();
        }
        separator = account == null ? '\0' : account.separator();
        // Keys in the reserve must not be evicted just because a release has given up its partitions.
        refuses = account == null ? refuses && keyBytes() > retention.bytes() / 2 : account.refuses();
        charged = account == null ? "" : account.entity();
    }

    private static String partitionOf(String entity, char separator) {
        return entity.isEmpty() || separator == 0 ? "" : new Partitions(separator).ofKey(entity) + separator;
    }

    @Override
    public Share shareOf(KeyedCommand.Account account) {
        return shareOf(partitionOf(account.entity(), account.separator()));
    }

    private Share shareOf(String partition) {
        KeyPartitions.Usage usage = partitions.usageOf(partition);
        return new Share(
                partition,
                usage.keyBytes(),
                usage.keyBytes() == 0
                        ? null
                        : RowFormat.key(rowAt(usage.first()).value()));
    }

    @Override
    public @Nullable Share largestShare() {
        long position = partitioned ? partitions.oldestKeyOfLargest(keyBytes()) : KeyPartitions.NONE;
        return position == KeyPartitions.NONE
                ? null
                : shareOf(partitions.linkAt(position).partition());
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
    public void add(ManagedState.Key used) {
        ManagedState.Key key = mayKeep(used.reply()) ? used : IdempotencyKeys.withoutReply(used);
        byte[] name = nameOf(key.key());
        Row named = absent.removeIf(key.key()::equals) ? new Row(name, Row.DELETED) : rows.get(name);
        if (!named.isDeleted()) {
            rewriteWithoutReply(rowAt(new RowInput(named.value()).number()), true);
        }
        rows.replace(named, valueOf(end));
        byte[] owner = rows.owner().length > 0 || charged.isEmpty() ? rows.owner() : CellKeys.entity("", charged);
        rows.insert(RowKind.KEY.key(end), RowFormat.ofKey(owner, key, false));
        if (partitioned && listedUntil == end) {
            list(owner, key);
        }
        end += IdempotencyKeys.sizeOf(key.key());
        replyBytes += IdempotencyKeys.sizeOf(key.reply());
        count++;
        retain(retention);
        evictReplies(2L * (IdempotencyKeys.sizeOf(key.key()) + IdempotencyKeys.sizeOf(key.reply())));
    }

    /** Bounds the replies while earlier keys are being listed, and none can be evicted. */
    private boolean mayKeep(Reply reply) {
        return !partitioned || listedUntil == end || (bytes() + IdempotencyKeys.sizeOf(reply)) / 2 <= retention.bytes();
    }

    private void list(byte[] owner, ManagedState.Key key) {
        partitions.add(
                partitionOf(owner.length == 0 ? "" : CellKeys.namesOf(owner).get(1), separator),
                listedUntil,
                IdempotencyKeys.sizeOf(key.key()),
                IdempotencyKeys.sizeOf(key.reply()));
        listedUntil += IdempotencyKeys.sizeOf(key.key());
    }

    private void evictRepliesByPartition(long bytesMax) {
        for (long left = bytesMax; left > 0 && listedUntil == end && repliesExceedLimit(); ) {
            long position = partitions.nextReplyToEvict(replyBytes);
            if (position == KeyPartitions.NONE) {
                return;
            }
            int bytes = IdempotencyKeys.sizeOf(
                    rewriteWithoutReply(rowAt(position), false).reply());
            partitions.removeReply(position, bytes);
            left -= Math.max(bytes, REPLY_OVERHEAD);
        }
    }

    /** Keys beyond their half of the limit are in the reserve or about to be evicted, and displace no reply. */
    private boolean repliesExceedLimit() {
        return replyBytes + Math.min(keyBytes(), retention.bytes() / 2) > retention.bytes();
    }

    /** By how much the keys of a partitioned machine exceed their part of the limit. Evicting them frees that. */
    private long keyExcess() {
        long bytesMax = refuses ? IdempotencyKeys.withReserve(retention.bytes()) : retention.bytes() / 2;
        return Math.max(0, keyBytes() - bytesMax);
    }

    /** Frees about {@code bytesMax} at most, because a limit that was lowered may be exceeded by any amount. */
    private void evictReplies(long bytesMax) {
        if (partitioned) {
            evictRepliesByPartition(bytesMax);
            return;
        }
        long target = Math.max(retention.bytes(), bytes() - bytesMax);
        repliesFrom = Math.max(repliesFrom, first);
        while (bytes() > target && repliesFrom < end) {
            repliesFrom += IdempotencyKeys.sizeOf(
                    rewriteWithoutReply(rowAt(repliesFrom), false).key());
        }
    }

    private ManagedState.Key rewriteWithoutReply(Row row, boolean supersedes) {
        ManagedState.Key key = RowFormat.key(row.value());
        // A partition loses its replies only in their order.
        ManagedState.Key kept = supersedes && partitioned ? key : IdempotencyKeys.withoutReply(key);
        replyBytes -= IdempotencyKeys.sizeOf(key.reply()) - IdempotencyKeys.sizeOf(kept.reply());
        boolean superseded = supersedes || RowFormat.isSuperseded(row.value());
        byte[] value = RowFormat.ofKey(RowFormat.owner(row.value()), kept, superseded);
        rows.replace(row, value);
        oldest.rewritten(new Row(row.key(), value));
        return key;
    }

    /**
     * Deletes the rows of a few dropped keys, and then the replies beyond a lowered limit. Called once after each
     * entry.
     */
    public void deleteDropped() {
        for (int left = LISTED_PER_ENTRY; left > 0 && partitioned && listedUntil < end; left--) {
            byte[] value = rowAt(listedUntil).value();
            list(RowFormat.owner(value), RowFormat.key(value));
        }
        if (first >= retainedFrom && bytes() > retention.bytes()) {
            evictReplies(EVICTED_BYTES_PER_ENTRY);
        }
        for (int left = DELETIONS_PER_ENTRY; left > 0 && count > 0; left--) {
            OldestKeys.Stored key = oldestIfDropped();
            if (key == null && partitioned && listedUntil == end && keyExcess() > 0) {
                long position = partitions.oldestKeyOfLargest(keyBytes());
                key = oldest.at(position == KeyPartitions.NONE ? first : position);
            }
            if (key == null) {
                return;
            }
            delete(key);
        }
    }

    private OldestKeys.@Nullable Stored oldestIfDropped() {
        if (first >= retainedFrom && oldestMillis >= retainedSinceMillis) {
            return null;
        }
        OldestKeys.Stored key = oldest.at(first);
        oldestMillis = key.elapsedMillis();
        return isRetained(first, key.elapsedMillis()) ? null : key;
    }

    private void delete(OldestKeys.Stored key) {
        rows.delete(RowKind.KEY.key(key.position()), key.length());
        if (!key.superseded()) {
            rows.delete(new Row(nameOf(key.key()), valueOf(key.position())));
        }
        if (partitioned) {
            partitions.remove(key.position(), IdempotencyKeys.sizeOf(key.key()), key.replyBytes());
        }
        replyBytes -= key.replyBytes();
        count--;
        if (key.position() != first) {
            gaps.add(key.position(), key.next());
        } else if (partitioned) {
            // Reading ahead would step over the rows of evicted keys.
            first = gaps.pass(key.next());
        } else {
            first = key.next();
            oldest.advance(first, end);
        }
    }

    @Override
    public void retain(Retention next) {
        retention = next;
        if (!partitioned) {
            retainedFrom = Math.max(retainedFrom, end - next.bytes() / 2);
        }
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
        return end - Math.max(first, retainedFrom) - gaps.bytes();
    }

    @Override
    public long expiredBytes() {
        long position = first;
        long bytes = 0;
        for (int left = 2 * DELETIONS_PER_ENTRY; left > 0 && position < end; left--) {
            OldestKeys.Stored key = oldest.at(position);
            if (isRetained(position, key.elapsedMillis())) {
                break;
            }
            bytes += Math.max(0, key.next() - Math.max(position, retainedFrom));
            position = gaps.after(key.next());
        }
        return bytes;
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
        return first < retainedFrom
                || (partitioned ? repliesExceedLimit() || keyExcess() > 0 : bytes() > retention.bytes());
    }
}
