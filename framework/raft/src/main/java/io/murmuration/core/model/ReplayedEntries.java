package io.murmuration.core.model;

import java.util.ArrayList;
import java.util.List;

/** The consecutive entries that a {@link Replay} has found. Older ones may be evicted. Not thread-safe. */
final class ReplayedEntries {
    private final EvictedEntries evicted = new EvictedEntries(List.of());
    private final List<Entry> evictedConfigurations = new ArrayList<>();
    private final List<Entry> held = new ArrayList<>();

    /** The journal records that are not yet attributed to evicted entries. */
    private long records;

    boolean isEmpty() {
        return held.isEmpty() && evicted.isEmpty();
    }

    long first() {
        return evicted.isEmpty() ? held.get(0).index() : evicted.first();
    }

    EntryId last() {
        return held.isEmpty() ? evicted.last() : held.get(held.size() - 1).id();
    }

    EntryId id(long index) {
        int count = heldUpTo(index);
        return count == 0 ? evicted.id(index) : held.get(count - 1).id();
    }

    void add(Entry entry) {
        held.add(entry);
    }

    void countRecord() {
        records++;
    }

    /** Removes the entries from this index on, none of which may be committed. */
    void truncate(long from) {
        held.subList(heldUpTo(from - 1), held.size()).clear();
    }

    void dropTo(long index) {
        evicted.dropTo(index);
        evictedConfigurations.removeIf(entry -> entry.index() <= index);
        release(heldUpTo(index));
    }

    void clear() {
        dropTo(Long.MAX_VALUE);
    }

    /** Evicts the committed entries, except the newest that fit into the given size. */
    void evict(long commit, long keptBytes) {
        int count = heldUpTo(commit);
        long room = keptBytes;
        while (count > 0 && held.get(count - 1).size() <= room) {
            room -= held.get(--count).size();
        }
        for (Entry entry : held.subList(0, count)) {
            evicted.add(
                    entry.index(), entry.term(), entry.size(), EvictedEntries.indexBytesPerEntry(records, held.size()));
            if (entry.payload() instanceof Payload.MembersSet) {
                evictedConfigurations.add(entry);
            }
        }
        release(count);
    }

    List<Entry> held() {
        return held;
    }

    LogOutline outline() {
        return new LogOutline(evicted.spans(), evictedConfigurations);
    }

    private void release(int count) {
        if (count > 0) {
            records -= records * count / held.size();
            held.subList(0, count).clear();
        }
    }

    private int heldUpTo(long index) {
        return held.isEmpty()
                ? 0
                : (int) Math.max(0, Math.min(held.size(), index - held.get(0).index() + 1));
    }
}
