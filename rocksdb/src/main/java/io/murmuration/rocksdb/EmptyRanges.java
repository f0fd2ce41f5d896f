package io.murmuration.rocksdb;

import io.murmuration.core.model.table.Row;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers ranges of keys in which a scan was slow and found no row. Until a compaction, RocksDB steps over each
 * deleted key, so every scan from the head of a queue would pay for all that has left it. Thread-safe.
 */
final class EmptyRanges {
    private static final int RANGES_MAX = 64;

    /** Disjoint ranges, from the first key to the one after the last. Never modified, because views share it. */
    private NavigableMap<byte[], byte[]> ranges = new TreeMap<>(Arrays::compareUnsigned);

    /** Odd during a write. */
    private long version;

    /** The ranges that are empty for an iterator that was created together with this view, under this object's lock. */
    final class View {
        private final NavigableMap<byte[], byte[]> known = ranges;
        private final long seen = version;

        /** The end of the range that contains the key, or null if there is none. */
        byte @Nullable [] endOf(byte[] key) {
            Map.Entry<byte[], byte[]> range = containing(known, key);
            return range == null ? null : range.getValue();
        }

        /** The start of the range that contains the keys just below this one, or null if there is none. */
        byte @Nullable [] startBelow(byte[] key) {
            Map.Entry<byte[], byte[]> range = known.lowerEntry(key);
            return range != null && Arrays.compareUnsigned(key, range.getValue()) <= 0 ? range.getKey() : null;
        }

        /** Records a range, unless a write may have filled it since the iterator was created. */
        void foundEmpty(byte[] from, byte[] until) {
            synchronized (EmptyRanges.this) {
                if (seen == version && seen % 2 == 0 && Arrays.compareUnsigned(from, until) < 0) {
                    add(from, until);
                }
            }
        }
    }

    synchronized View view() {
        return new View();
    }

    private void add(byte[] from, byte[] until) {
        Map.Entry<byte[], byte[]> extended = containing(ranges, from);
        byte[] start = extended == null ? from : extended.getKey();
        ranges = new TreeMap<>(ranges);
        ranges.subMap(start, until).clear();
        if (ranges.size() >= RANGES_MAX) {
            ranges.clear();
        }
        ranges.put(start, until);
    }

    /** Ends each range before the first of these rows that falls into it. One write runs at a time. */
    synchronized void beginWrite(List<Row> rows) {
        version++;
        ranges = new TreeMap<>(ranges);
        for (Row row : rows) {
            Map.Entry<byte[], byte[]> range = row.isDeleted() ? null : containing(ranges, row.key());
            if (range != null) {
                ranges.put(range.getKey(), row.key());
            }
        }
    }

    synchronized void endWrite() {
        version++;
    }

    private static Map.@Nullable Entry<byte[], byte[]> containing(NavigableMap<byte[], byte[]> all, byte[] key) {
        Map.Entry<byte[], byte[]> range = all.floorEntry(key);
        return range != null && Arrays.compareUnsigned(key, range.getValue()) < 0 ? range : null;
    }
}
