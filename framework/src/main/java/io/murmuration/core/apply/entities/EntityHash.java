package io.murmuration.core.apply.entities;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Digest;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Hashes the entities of one state in constant memory, while its replica continues. It must be closed. */
public final class EntityHash implements AutoCloseable {
    private final RowTable table;
    private final RowCursor rows;
    private volatile long hashed;

    private EntityHash(RowTable table) {
        this.table = table;
        this.rows = table.cursor();
    }

    /** Captures the entities of the current state, on the Machine's thread; null if it has none. */
    public static @Nullable EntityHash capture(Object state) {
        RowTable table = RowTable.of(state);
        return table == null ? null : new EntityHash(table);
    }

    /** Reads and decodes every entity, on any thread, and passes on the other rows. */
    public void addTo(Digest digest, Consumer<Row> others, BooleanSupplier cancelled) {
        long count = 0;
        for (Row row = rows.next(); row != null; row = rows.next()) {
            if (cancelled.getAsBoolean()) {
                throw new Codec.CodecException("the comparison was cancelled.", null);
            }
            if (Row.isEntity(row.key())) {
                table.hash(row, digest);
                count++;
            } else {
                others.accept(row);
            }
            hashed = count;
        }
        digest.number(count).number(table.size());
    }

    /** How many entities have been hashed. Thread-safe. */
    public long hashed() {
        return hashed;
    }

    public long size() {
        return table.size();
    }

    @Override
    public void close() {
        rows.close();
    }
}
