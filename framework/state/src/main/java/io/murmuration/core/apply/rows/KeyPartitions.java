package io.murmuration.core.apply.rows;

import io.murmuration.core.model.table.Row;
import io.murmuration.machine.internal.KeyPrefixes;
import io.murmuration.machine.internal.PartitionUsage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.ToLongFunction;

/**
 * Lists the positions of idempotency keys by partition, and finds the partitions with the most bytes of keys and of
 * replies. Everything is in rows, and each operation touches a fixed number of them. A key stays in the partition to
 * which it was added, even if the rule changes. This is a stored format. Not thread-safe.
 */
final class KeyPartitions {
    /** No position. */
    static final long NONE = -1;

    // The sections of the rows. They follow the names of keys, none of which has the byte 0xFF.

    /** The start of a run of evicted keys, to its end. */
    static final long GAP_START = 0;
    /** The reverse. */
    static final long GAP_END = 1;
    /** A key's position, to its {@link Link}. */
    private static final long LINK = 2;
    /** A partition's name, to its {@link Usage}. */
    private static final long USAGE = 3;

    private static final long BY_KEYS = 4;
    private static final long BY_REPLIES = 5;
    private static final long BY_OLDEST_REPLY = 6;

    private final ManagedRows rows;
    private final PartitionRanking byKeys;
    private final PartitionRanking byReplies;

    /** All partitions that have a reply count as equally large here. */
    private final PartitionRanking byOldestReply;

    /** A key's partition, and the position of that partition's next key. */
    record Link(String partition, long next) {
        byte[] value() {
            return new RowOutput().text(partition).number(next + 1).finish();
        }
    }

    /**
     * What a partition holds.
     *
     * @param repliesFrom its keys at lower positions have no reply
     */
    record Usage(long first, long last, long keyBytes, long repliesFrom, long replyBytes) {
        static final Usage EMPTY = new Usage(NONE, NONE, 0, NONE, 0);

        Usage {
            repliesFrom = replyBytes == 0 ? NONE : repliesFrom;
        }

        byte[] value() {
            return keyBytes == 0
                    ? Row.DELETED
                    : new RowOutput()
                            .number(first)
                            .number(last)
                            .number(keyBytes)
                            .number(repliesFrom + 1)
                            .number(replyBytes)
                            .finish();
        }
    }

    KeyPartitions(ManagedRows rows) {
        this.rows = rows;
        this.byKeys = new PartitionRanking(rows, BY_KEYS);
        this.byReplies = new PartitionRanking(rows, BY_REPLIES);
        this.byOldestReply = new PartitionRanking(rows, BY_OLDEST_REPLY);
    }

    static byte[] rowKey(long... numbers) {
        return RowKind.KEY_BY_NAME.inQueue("", numbers);
    }

    static boolean includes(Row row) {
        return RowKind.KEY_BY_NAME.includes(row) && row.key()[2] == KeyPrefixes.NO_ENTITY;
    }

    private static byte[] usageKey(String partition) {
        byte[] prefix = rowKey(USAGE);
        byte[] name = partition.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(prefix.length + name.length)
                .put(prefix)
                .put(name)
                .array();
    }

    Usage usageOf(String partition) {
        Row row = rows.get(usageKey(partition));
        if (row.isDeleted()) {
            return Usage.EMPTY;
        }
        RowInput in = new RowInput(row.value());
        return new Usage(in.number(), in.number(), in.number(), in.number() - 1, in.number());
    }

    Link linkAt(long position) {
        RowInput in = new RowInput(rows.get(rowKey(LINK, position)).value());
        return new Link(in.text(), in.number() - 1);
    }

    /** The position of the oldest key of the partition with the most bytes of keys, or {@link #NONE} if it is small. */
    long oldestKeyOfLargest(long totalBytes) {
        return ifLarge(byKeys.first(), Usage::keyBytes, totalBytes);
    }

    /** The same for replies, except that the oldest reply of all is next if no partition is large. */
    long nextReplyToEvict(long totalBytes) {
        long position = ifLarge(byReplies.first(), Usage::replyBytes, totalBytes);
        return position == NONE ? byOldestReply.first() : position;
    }

    /** A partition's latest key is the likeliest to be retried, so it waits for its turn whatever its size. */
    private long ifLarge(long position, ToLongFunction<Usage> bytes, long totalBytes) {
        if (position == NONE) {
            return NONE;
        }
        Usage usage = usageOf(linkAt(position).partition());
        return position != usage.last() && PartitionUsage.isLarge(bytes.applyAsLong(usage), totalBytes)
                ? position
                : NONE;
    }

    /** Adds the latest key of a partition. */
    void add(String partition, long position, int keyBytes, int replyBytes) {
        Usage before = usageOf(partition);
        byte[] last = new Link(partition, NONE).value();
        rows.insert(rowKey(LINK, position), last);
        if (before.last() != NONE) {
            rows.replace(new Row(rowKey(LINK, before.last()), last), new Link(partition, position).value());
        }
        update(
                partition,
                before,
                new Usage(
                        before.first() == NONE ? position : before.first(),
                        position,
                        before.keyBytes() + keyBytes,
                        before.repliesFrom() == NONE ? position : before.repliesFrom(),
                        before.replyBytes() + replyBytes));
    }

    /** Removes a key, which must be the oldest of its partition. */
    void remove(long position, int keyBytes, int replyBytes) {
        Link link = linkAt(position);
        Usage before = usageOf(link.partition());
        rows.delete(new Row(rowKey(LINK, position), link.value()));
        update(
                link.partition(),
                before,
                new Usage(
                        link.next(),
                        before.last(),
                        before.keyBytes() - keyBytes,
                        Math.max(before.repliesFrom(), link.next()),
                        before.replyBytes() - replyBytes));
    }

    /** Notes that the key at {@link #nextReplyToEvict} has lost a reply of this size. */
    void removeReply(long position, int bytes) {
        Link link = linkAt(position);
        Usage before = usageOf(link.partition());
        update(
                link.partition(),
                before,
                new Usage(before.first(), before.last(), before.keyBytes(), link.next(), before.replyBytes() - bytes));
    }

    private void update(String partition, Usage before, Usage after) {
        rows.replace(new Row(usageKey(partition), before.value()), after.value());
        byKeys.move(before.keyBytes(), before.first(), after.keyBytes(), after.first());
        byReplies.move(before.replyBytes(), before.repliesFrom(), after.replyBytes(), after.repliesFrom());
        byOldestReply.move(
                Long.signum(before.replyBytes()),
                before.repliesFrom(),
                Long.signum(after.replyBytes()),
                after.repliesFrom());
    }
}
