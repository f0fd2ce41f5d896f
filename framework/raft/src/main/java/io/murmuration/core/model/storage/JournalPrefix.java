package io.murmuration.core.model.storage;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.core.model.StoreRecord.PrefixDropped;
import io.murmuration.core.model.StoreRecord.SnapshotInstalled;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which journal records hold which entries, and which can be deleted. A base record repeats what precedes it,
 * except entries and the lineage. Deletion therefore stops at the first record that holds a live entry after the base
 * or the latest lineage, and never includes the base itself. Not thread-safe.
 */
public final class JournalPrefix {
    private static final long UNKNOWN = -1;

    /** The newest records are tracked one by one. Older ones are merged up to {@link #MERGED_BYTES}, to save heap. */
    private static final int EXACT_BATCHES = 64;

    private static final long MERGED_BYTES = 64 << 10;

    /** The records that hold entries, in journal order. {@code last} is a record's last entry that is not truncated. */
    private final List<Batch> batches = new ArrayList<>();

    /** The last index of the log; unknown until a record determines it. */
    private long end = UNKNOWN;

    /** The latest record of the lineage, which no base repeats. */
    private long lineage = Long.MAX_VALUE;

    private long marked;
    private long obsolete;

    private record Batch(long sequence, long lastSequence, long first, long last, long bytes) {}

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
        long deletable = track(sequence, record);
        obsolete = Math.max(obsolete, deletable);
        return deletable;
    }

    /** The highest result of {@link #next}. */
    public long obsolete() {
        return obsolete;
    }

    /** Keeps the last record apart from later ones, and returns the index from which a base makes it obsolete. */
    public long mark(long sequence) {
        marked = sequence;
        return Math.max(0, end);
    }

    private long track(long sequence, StoreRecord record) {
        if (record instanceof EntriesAppended appended) {
            cut(appended.first().index() - 1);
            end = appended.last().index();
            batches.add(new Batch(sequence, sequence, appended.first().index(), end, Entry.size(appended.entries())));
            mergeOld();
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

    /** The records with the entries from {@code first} to at most {@code last}; null if the first is not in the log. */
    public @Nullable JournalRange locate(long first, long last, long bytesMax) {
        int at = firstReaching(first);
        if (at == batches.size() || batches.get(at).first() > first) {
            return null;
        }
        Batch from = batches.get(at);
        Batch to = from;
        long bytes = from.bytes() * (from.last() - first + 1) / (from.last() - from.first() + 1);
        while (to.last() < last
                && ++at < batches.size()
                && bytes + batches.get(at).bytes() <= bytesMax) {
            to = batches.get(at);
            bytes += to.bytes();
        }
        return new JournalRange(from.sequence(), to.lastSequence(), first, Math.min(last, to.last()), bytesMax);
    }

    private void mergeOld() {
        int at = batches.size() - EXACT_BATCHES;
        if (at > 0
                && batches.get(at - 1).bytes() + batches.get(at).bytes() <= MERGED_BYTES
                && (batches.get(at - 1).sequence() > marked || batches.get(at).sequence() <= marked)) {
            Batch older = batches.get(at - 1);
            Batch newer = batches.remove(at);
            batches.set(
                    at - 1,
                    new Batch(
                            older.sequence(),
                            newer.lastSequence(),
                            older.first(),
                            newer.last(),
                            older.bytes() + newer.bytes()));
        }
    }

    /** Discards the entries after this index. */
    private void cut(long end) {
        while (!batches.isEmpty() && batches.get(batches.size() - 1).last() > end) {
            Batch batch = batches.remove(batches.size() - 1);
            if (batch.first() <= end) {
                batches.add(new Batch(batch.sequence(), batch.lastSequence(), batch.first(), end, batch.bytes()));
            }
        }
    }

    private long deletableUpTo(EntryId base, long sequence) {
        batches.subList(0, firstReaching(base.index() + 1)).clear();
        Batch live = batches.isEmpty() ? null : batches.get(0);
        return Math.min(lineage, live == null ? sequence : Math.min(live.sequence(), sequence)) - 1;
    }

    private int firstReaching(long index) {
        int found = Collections.binarySearch(
                batches, new Batch(0, 0, index, index, 0), Comparator.comparingLong(Batch::last));
        return found < 0 ? -found - 1 : found;
    }
}
