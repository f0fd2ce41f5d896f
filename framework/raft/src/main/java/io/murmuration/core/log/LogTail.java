package io.murmuration.core.log;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.EvictedEntries;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.LogOutline;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the entries after the base. The oldest may be evicted, which leaves their terms and approximate sizes. The
 * others are packed into arrays, and the most recent are also cached as objects. Operations on recent entries cost O(1)
 * or O(terms), except truncation. An older entry costs O(log entries) and a copy. Indexes have no gaps and terms never
 * decrease (§5.3). On the hot path. Not thread-safe.
 */
final class LogTail {
    private long recentBytesEnough;
    private EntryId base;
    private final PackedEntries packed;
    private final EvictedEntries evicted;

    /** The last index that is not in the heap; at least the base. */
    private long evictedTo;

    /** About how many journal records were written with the entries in the heap. */
    private long records;
    /** The cached entries. The cache grows to twice its target size, so that entries are evicted in bulk. */
    private final ArrayList<Entry> recent = new ArrayList<>();

    private long recentBytes;
    /** The first entry of each term that the tail holds, in order. */
    private final ArrayList<EntryId> starts = new ArrayList<>();

    private EntryId last;
    /** The last slice returned, so that followers at the same position share one list. */
    private List<Entry> cached = List.of();

    /**
     * Creates the tail from recovered entries.
     *
     * @param base the last entry before the outline
     * @param outline the evicted entries, which precede the others
     * @param recentBytes the cache size, which should cover what followers and the Machine need while they keep up
     */
    LogTail(EntryId base, LogOutline outline, List<Entry> recovered, long recentBytes) {
        this.recentBytesEnough = recentBytes;
        this.base = base;
        this.last = outline.lastOr(base);
        this.evicted = new EvictedEntries(outline.spans());
        this.evictedTo = last.index();
        this.records = recovered.size();
        this.packed = new PackedEntries(evictedTo + 1);
        for (LogOutline.Span span : outline.spans()) {
            if (starts.isEmpty() || starts.get(starts.size() - 1).term() != span.term()) {
                starts.add(new EntryId(span.first(), span.term()));
            }
        }
        append(recovered);
        cached = List.of();
    }

    /** The last entry before the tail, or {@link EntryId#NONE}. */
    EntryId base() {
        return base;
    }

    EntryId last() {
        return last;
    }

    long lastIndex() {
        return last.index();
    }

    /** The sum of {@link Entry#size} over the tail. */
    long bytes() {
        return packed.bytes() + evictedBytes();
    }

    long evictedBytes() {
        return evicted.bytesAfter(0);
    }

    /** The size of the entries after any index. */
    long bytesAfter(long index) {
        return index <= evictedTo ? packed.bytes() + evicted.bytesAfter(index) : packed.bytesAfter(index);
    }

    /** The heap that it takes to find the evicted entries after any index in the journal. */
    long indexBytesAfter(long index) {
        return evicted.indexBytesAfter(index);
    }

    long evictedTo() {
        return evictedTo;
    }

    void countRecords(int written) {
        records += written;
    }

    /** Frees the entries up to this index, which must be committed and durable. */
    void evictTo(long index) {
        if (index > evictedTo) {
            long indexBytes = EvictedEntries.indexBytesPerEntry(records, last.index() - evictedTo);
            for (long next = evictedTo + 1; next <= index; next++) {
                evicted.add(next, term(next), packed.size(next), indexBytes);
            }
            release(index);
        }
    }

    private void release(long index) {
        if (index > evictedTo) {
            forgetRecent(0, Math.max(0, position(index + 1)));
            packed.dropTo(index);
            records -= records * (index - evictedTo) / (last.index() - evictedTo);
            evictedTo = index;
            cached = List.of();
        }
    }

    /** The size of the entries in the heap, plus the arrays kept for reuse. */
    long memoryBytes() {
        return packed.bytes() + packed.spareBytes();
    }

    Entry entry(long index) {
        return index > last.index() - recent.size() ? recent.get(position(index)) : packed.get(id(index));
    }

    /** {@link Entry#size} of one entry. */
    long size(long index) {
        return packed.size(index);
    }

    /** The same for an entry that may be evicted. It is exact if the entry exceeds a message. */
    long estimatedSize(long index) {
        return index > evictedTo ? size(index) : evicted.bytesAfter(index - 1) - evicted.bytesAfter(index);
    }

    /** The id of the entry at an index from the base to the end. */
    EntryId id(long index) {
        return index == base.index() ? base : new EntryId(index, term(index));
    }

    /** The term of the entry at an index from the base to the end. */
    long term(long index) {
        if (index == base.index()) {
            return base.term();
        }
        return startBefore(index).term();
    }

    /** The tail's first entry with the same term as the entry at this index, which must be after the base. */
    EntryId firstOfTermAt(long index) {
        return startBefore(index);
    }

    /** The first entry of each of the newest terms in the tail, oldest first. */
    List<EntryId> termStarts(int max) {
        return List.copyOf(starts.subList(Math.max(0, starts.size() - max), starts.size()));
    }

    private EntryId startBefore(long index) {
        if (index <= base.index() || index > last.index()) {
            throw new IndexOutOfBoundsException(
                    index + " is out of bounds: the log has entries after " + base + " up to " + last + ".");
        }
        int at = starts.size() - 1;
        while (starts.get(at).index() > index) {
            at--;
        }
        return starts.get(at);
    }

    /** The highest index, at most {@code bound} and at least the base, whose term is at most {@code term}. */
    long lastIndexUpToTerm(long term, long bound) {
        long end = last.index();
        for (int at = starts.size() - 1; at >= 0; at--) {
            EntryId start = starts.get(at);
            if (start.term() <= term && start.index() <= bound) {
                return Math.min(end, bound);
            }
            end = start.index() - 1;
        }
        return base.index();
    }

    /** Adds entries at the end. */
    void append(List<Entry> added) {
        for (Entry entry : added) {
            if (entry.index() != last.index() + 1 || entry.term() < last.term()) {
                throw new InvariantViolation("The log must have no gaps or decreasing terms, so " + entry.id()
                        + " cannot be appended after " + last + ".");
            }
            if (starts.isEmpty() || entry.term() != last.term()) {
                starts.add(entry.id());
            }
            packed.add(entry);
            recent.add(entry);
            recentBytes += entry.size();
            last = entry.id();
        }
        if (recentBytes > 2 * recentBytesEnough) {
            forgetOld();
        }
        cached = added;
    }

    /** Sets the cache size and the maximum size of an array. */
    void keepRecent(long enough, long chunkBytes) {
        packed.chunkBytesMax(chunkBytes);
        recentBytesEnough = enough;
        if (recentBytes > 2 * enough) {
            forgetOld();
        }
    }

    /**
     * Evicts applied entries from the cache. A majority already has them, and as objects they would only lengthen the
     * next GC pause.
     */
    void applied(long index) {
        long gone = recent.size() - Math.max(0, last.index() - index);
        // Eviction shifts the remaining entries, so evict only if at least half of the cache goes.
        if (gone >= recent.size() - gone) {
            forgetRecent(0, (int) gone);
        }
        if (index >= last.index()) {
            cached = List.of(); // An idle group would keep its last batch, outside the memory budget.
        }
    }

    private void forgetOld() {
        int gone = 0;
        while (recentBytes > recentBytesEnough) {
            recentBytes -= recent.get(gone).size();
            gone++;
        }
        recent.subList(0, gone).clear();
    }

    /** Removes all entries from this index on. */
    void truncate(long from) {
        EntryId before = id(from - 1);
        forgetRecent(Math.max(0, position(from)), recent.size());
        packed.truncate(from);
        while (!starts.isEmpty() && starts.get(starts.size() - 1).index() >= from) {
            starts.remove(starts.size() - 1);
        }
        last = before;
        cached = List.of();
    }

    /** Whether the log contains this entry, or has it as its base. */
    boolean holds(EntryId id) {
        return id.index() >= base.index() && id.index() <= last.index() && term(id.index()) == id.term();
    }

    /** Drops the entries up to this index, which becomes the base. */
    void dropTo(long index) {
        EntryId next = id(index);
        release(index);
        evicted.dropTo(index);
        @Nullable EntryId first = index < last.index() ? new EntryId(index + 1, term(index + 1)) : null;
        base = next;
        starts.removeIf(start -> start.index() <= index);
        if (first != null && (starts.isEmpty() || starts.get(0).index() > first.index())) {
            starts.add(0, first);
        }
        cached = List.of();
    }

    /** Drops all entries and makes the snapshot's last entry the base. */
    void restart(EntryId snapshot) {
        recent.clear();
        recentBytes = 0;
        packed.restart(snapshot.index() + 1);
        evicted.dropTo(Long.MAX_VALUE);
        evictedTo = snapshot.index();
        records = 0;
        starts.clear();
        base = snapshot;
        last = snapshot;
        cached = List.of();
    }

    /** The lowest index, at least the base, after which the entries up to {@code end} fit into {@code bytesMax}. */
    long indexBefore(long end, long bytesMax) {
        long inHeap = packed.firstWithin(evictedTo, end, bytesMax) - 1;
        if (inHeap > evictedTo || evicted.isEmpty()) {
            return inHeap;
        }
        long later = bytesAfter(end);
        return firstEvicted(index -> bytesAfter(index) - later <= bytesMax);
    }

    /** The lowest index from the base on that meets a monotonic condition, or else the last evicted one. */
    long firstEvicted(LongPredicate condition) {
        long low = base.index();
        long high = evictedTo;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (condition.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** The entries from {@code first} to at most {@code end}, as many as fit into the bytes, but at least one. */
    List<Entry> slice(long first, long end, long bytesMax) {
        long sum = packed.size(first);
        long until = first + 1;
        while (until <= end) {
            sum += packed.size(until);
            if (sum > bytesMax) {
                break;
            }
            until++;
        }
        int size = (int) (until - first);
        if (size != cached.size() || cached.get(0).index() != first) {
            cached = copy(first, until);
        }
        return cached;
    }

    /** The size of the {@link #slice} from this index on, without copying it. */
    long sliceBytes(long first, long bytesMax) {
        long bytes = size(first);
        for (long index = first + 1; index <= lastIndex() && bytes + size(index) <= bytesMax; index++) {
            bytes += size(index);
        }
        return bytes;
    }

    private List<Entry> copy(long first, long until) {
        int from = position(first);
        if (from >= 0) {
            return List.copyOf(recent.subList(from, from + (int) (until - first)));
        }
        List<Entry> copies = new ArrayList<>((int) (until - first));
        for (long index = first; index < until; index++) {
            copies.add(entry(index));
        }
        return List.copyOf(copies);
    }

    private void forgetRecent(int from, int until) {
        for (Entry entry : recent.subList(from, until)) {
            recentBytes -= entry.size();
        }
        recent.subList(from, until).clear();
    }

    /** An entry's position in the cache; negative if it is not cached. */
    private int position(long index) {
        return Math.toIntExact(index - (last.index() - recent.size()) - 1);
    }
}
