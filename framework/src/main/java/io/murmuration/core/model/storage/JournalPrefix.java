package io.murmuration.core.model.storage;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.core.model.StoreRecord.PrefixDropped;
import io.murmuration.core.model.StoreRecord.SnapshotInstalled;
import java.util.ArrayDeque;

/**
 * Tracks which journal records can be deleted. A base record repeats what precedes it, except entries and the lineage.
 * Deletion therefore stops at the first record that holds a live entry after the base or the latest lineage, and never
 * includes the base itself. Not thread-safe.
 */
public final class JournalPrefix {
    private static final long UNKNOWN = -1;

    /** The records that hold entries, in journal order. {@code last} is a record's last entry that is not truncated. */
    private final ArrayDeque<Batch> batches = new ArrayDeque<>();

    /** The last index of the log; unknown until a record determines it. */
    private long end = UNKNOWN;

    /** The latest record of the lineage, which no base repeats. */
    private long lineage = Long.MAX_VALUE;

    private record Batch(long sequence, long first, long last) {}

    /**
     * Rejects a record that would leave a gap in the log, which replay could not read. A gap means that an earlier
     * write was lost.
     *
     * @throws InvariantViolation if entries are missing before it
     */
    public void requireNoHole(StoreRecord record) {
        if (record instanceof EntriesAppended appended
                && end != UNKNOWN
                && appended.first().index() > end + 1) {
            throw new InvariantViolation("Cannot append entry " + appended.first() + " to a log that ends at"
                    + " index " + end + ": entries are missing.");
        }
    }

    /**
     * Processes the next record in journal order.
     *
     * @return the sequence number up to which records may be deleted once this record is durable; 0 for none
     */
    public long next(long sequence, StoreRecord record) {
        if (record instanceof EntriesAppended appended) {
            cut(appended.first().index() - 1);
            end = appended.last().index();
            batches.add(new Batch(
                    sequence, appended.first().index(), appended.last().index()));
            return 0;
        }
        if (record instanceof PrefixDropped dropped) {
            end = Math.max(end, dropped.base().last().index());
            return deletableUpTo(dropped.base().last(), sequence);
        }
        if (record instanceof SnapshotInstalled installed) {
            EntryId kept = installed.kept();
            end = kept == null ? installed.base().last().index() : kept.index();
            cut(end);
            return deletableUpTo(installed.base().last(), sequence);
        }
        if (record instanceof StoreRecord.LineageNoted) {
            lineage = sequence;
        } else if (record instanceof StoreRecord.Erased) {
            batches.clear();
            end = UNKNOWN;
            lineage = Long.MAX_VALUE;
            return sequence - 1;
        }
        return 0;
    }

    /** Discards the entries after this index. */
    private void cut(long end) {
        for (Batch batch = batches.peekLast(); batch != null && batch.last() > end; batch = batches.peekLast()) {
            batches.removeLast();
            if (batch.first() <= end) {
                batches.add(new Batch(batch.sequence(), batch.first(), end));
            }
        }
    }

    private long deletableUpTo(EntryId base, long sequence) {
        Batch live = batches.peek();
        while (live != null && live.last() <= base.index()) {
            batches.remove();
            live = batches.peek();
        }
        return Math.min(lineage, live == null ? sequence : Math.min(live.sequence(), sequence)) - 1;
    }
}
