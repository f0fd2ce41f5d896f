package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.EntityStore;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.internal.CalledFold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the rows of a replica's current table that are not entities. A write is told which row it replaces,
 * which saves a read. Reads may block, and throw {@code TableFailed}. Not thread-safe.
 */
public final class ManagedRows {
    /** The value of a row whose key says everything. */
    static final byte[] PRESENT = {0};

    private static final byte[] NO_OWNER = {};
    private static final int PAGE_NAMES = 128;

    private final EntityStore store;

    private long index;
    private long writtenBytes;
    private byte[] owner = NO_OWNER;
    private @Nullable CalledFold emitter;
    private boolean hasMarkers;

    public ManagedRows(EntityStore store) {
        this.store = store;
    }

    /** A snapshot has replaced the table. */
    public void restored() {
        hasMarkers = false;
    }

    /** The following writes belong to the entry at this index, and so far to no entity. */
    public void begin(long entryIndex) {
        index = entryIndex;
        writtenBytes = 0;
        owner = NO_OWNER;
        emitter = null;
    }

    /** The entry's fold has written this key, which counts if it is that of an entity. Its own entity comes last. */
    public void ownedBy(byte[] entity) {
        owner = Row.isEntity(entity) ? entity : owner;
    }

    /**
     * Moves a dry run's table to the entry's index even without a write. The applied table may evict a reply there, and
     * a table is unreadable once a later one is written.
     */
    public void advanceIndex() {
        if (store.table().index() < index) {
            store.apply(new RowTable.Edit(RowKind.KEY.key(), 0, null), index);
        }
    }

    /** The heap that the entry's writes take. */
    public long writtenBytes() {
        return writtenBytes;
    }

    /** The following effects belong to the entity of a called fold or, given null, to that of the entry. */
    public void emittedBy(@Nullable CalledFold called) {
        emitter = called;
    }

    byte[] effectOwner() {
        return emitter == null ? owner : emitter.entity();
    }

    /** The replica's share of the heap for tables on disk; 0 for a table in the heap, which needs no cache. */
    long shareBytes() {
        Backing disk = store.table().backing();
        return disk == null ? 0 : disk.memory().equalShareBytes();
    }

    byte[] owner() {
        return owner;
    }

    /** Returns a row, which {@linkplain Row#isDeleted is deleted} if there is none. */
    Row get(byte[] key) {
        return new Row(key, store.table().valueOf(key));
    }

    void insert(byte[] key, byte[] value) {
        replace(new Row(key, Row.DELETED), value);
    }

    void delete(Row row) {
        replace(row, Row.DELETED);
    }

    /** Deletes a row whose value has this length. */
    void delete(byte[] key, int length) {
        write(new RowTable.Edit(key, length, Row.DELETED));
    }

    void replace(Row row, byte[] value) {
        write(new RowTable.Edit(row.key(), row.value().length, value));
    }

    private void write(RowTable.Edit edit) {
        if (!hasMarkers) {
            hasMarkers = true;
            addMarkers();
        }
        writtenBytes += edit.bytes();
        store.apply(edit, index);
    }

    /**
     * A row at the start of each kind ends a scan of the kind before, which would otherwise step over its deletions.
     */
    private void addMarkers() {
        for (RowKind kind : RowKind.values()) {
            if (get(kind.key()).isDeleted()) {
                insert(kind.key(), PRESENT);
            }
        }
    }

    /** Visits the rows with a prefix that follow a key, until the visitor returns false. Returns that row, or null. */
    @Nullable
    Row scan(byte[] prefix, byte[] after, Predicate<Row> continues) {
        try (RowCursor cursor = store.table().cursor(Arrays.copyOf(after, after.length + 1))) {
            for (Row row = cursor.next(); row != null && hasPrefix(row.key(), prefix); row = cursor.next()) {
                if (!continues.test(row)) {
                    return row;
                }
            }
            return null;
        }
    }

    /** Visits the rows from one key up to another, until the visitor returns false. */
    void scanRange(byte[] from, byte[] until, Predicate<Row> continues) {
        store.table().scan(from, until, false, cell -> continues.test(new Row(cell.key(), cell.stored())));
    }

    /** Returns the row with a prefix that follows a key, which must exist. */
    Row next(byte[] prefix, byte[] after) {
        Row row = scan(prefix, after, any -> false);
        if (row == null) {
            throw RowInput.corrupt();
        }
        return row;
    }

    /** Returns a page of the names of one kind's rows. */
    List<String> namesAfter(RowKind kind, String after) {
        List<String> names = new ArrayList<>();
        scan(kind.key(), kind.named(after), row -> names.add(RowKind.nameIn(row.key())) && names.size() < PAGE_NAMES);
        return names;
    }

    private static boolean hasPrefix(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }
}
