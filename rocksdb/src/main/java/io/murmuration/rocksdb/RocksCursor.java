package io.murmuration.rocksdb;

import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Reads an iterator in one direction, and jumps over {@link EmptyRanges}. Thread-safe. */
final class RocksCursor implements RowCursor {
    private final RocksDatabase database;
    private final RocksIterator iterator;
    private final EmptyRanges.View ranges;
    private final boolean descending;
    private final List<AbstractNativeReference> options;
    private boolean begun;

    // The part of the range that has not been read.
    private byte[] from;
    private byte[] until;

    /** The {@code options} are closed after the iterator. */
    RocksCursor(
            RocksDatabase database,
            RocksIterator iterator,
            EmptyRanges.View ranges,
            byte[] from,
            byte[] until,
            boolean descending,
            List<AbstractNativeReference> options) {
        this.database = database;
        this.iterator = iterator;
        this.ranges = ranges;
        this.from = from;
        this.until = until;
        this.descending = descending;
        this.options = options;
    }

    @Override
    public synchronized @Nullable Row next() {
        long start = System.nanoTime();
        if (descending) {
            stepDown();
        } else {
            stepUp();
        }
        begun = true;
        boolean slow = System.nanoTime() - start >= database.slowStepNanos;
        if (!iterator.isValid()) {
            try {
                iterator.status();
            } catch (RocksDBException e) {
                throw database.readFailure(e);
            }
            if (slow) {
                ranges.foundEmpty(from, until);
            }
            return null;
        }
        byte[] key = iterator.key();
        byte[] after = Arrays.copyOf(key, key.length + 1);
        if (slow) {
            ranges.foundEmpty(descending ? after : from, descending ? until : key);
        }
        if (descending) {
            until = key;
        } else {
            from = after;
        }
        return new Row(key, iterator.value());
    }

    private void stepUp() {
        byte[] end = ranges.endOf(from);
        if (end != null || !begun) {
            iterator.seek(end == null ? from : end);
        } else if (iterator.isValid()) {
            iterator.next();
        }
    }

    private void stepDown() {
        byte[] start = ranges.startBelow(until);
        // Neither key can be found: one is in an empty range, and the other is the iterator's bound.
        if (start != null || !begun) {
            iterator.seekForPrev(start == null ? until : start);
        } else if (iterator.isValid()) {
            iterator.prev();
        }
    }

    /** Continues in the database's current files and write buffer, and releases the earlier ones. */
    synchronized void refresh() throws RocksDBException {
        if (iterator.isOwningHandle()) {
            iterator.refresh();
            begun = false;
        }
    }

    @Override
    public synchronized void close() {
        database.forget(this);
        iterator.close();
        options.forEach(AbstractNativeReference::close);
    }
}
