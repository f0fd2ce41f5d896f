package io.murmuration.core.apply.entities;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.FeedTable;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.hash.Digest;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.IndexCheck;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.StoredSchema;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Hashes the entities of one state in constant memory, while its replica continues. It must be closed. */
public final class EntityHash implements AutoCloseable {
    private final RowTable table;
    private final RowCursor rows;
    private final IndexCheck indices;
    private final FeedOffset feedEnd;
    private final @Nullable StoredSchema schema;
    private volatile long hashed;

    private EntityHash(RowTable table, IndexCheck indices, FeedOffset feedEnd) {
        this.feedEnd = feedEnd;
        this.indices = indices;
        this.table = table;
        this.schema = StoredSchema.read(table);
        this.rows = table.unwatchedCursor(new byte[0]);
    }

    /** Captures the entities of the current state, on the Machine's thread; null if it has none. */
    public static @Nullable EntityHash capture(Object state) {
        return capture(state, RowTable.of(state), null);
    }

    /** Also captures a feed, of which only the end and the projections are the same on all replicas. */
    public static @Nullable EntityHash capture(Object state, @Nullable RowTable table, @Nullable FeedRows feed) {
        EntityState<?> entities = EntityState.in(state);
        if (table == null || (entities == null && table.rowBytes() == 0)) {
            return null;
        }
        Kinds kinds = entities == null ? new Kinds(List.of(), 0) : Kinds.of(entities.schema());
        return new EntityHash(table, new IndexCheck(kinds, table), feed == null ? FeedOffset.START : feed.end());
    }

    /** Decodes the application's values and checks its indices, on any thread, and passes on the other rows. */
    public void addTo(Digest digest, Consumer<Row> others, BooleanSupplier cancelled) {
        long count = 0;
        for (Row row = rows.next(); row != null && !FeedTable.isLocal(row.key()); row = rows.next()) {
            if (cancelled.getAsBoolean()) {
                throw new Codec.CodecException("the comparison was cancelled.", null);
            }
            if (CellKeys.holdsValue(row.key())) {
                if (schema == null || schema.hasTypeOf(StoredRelations.nameOf(row.key()))) {
                    indices.add(row.key(), table.hash(row, digest));
                } else {
                    digest.bytes(row.key()); // No release may have its type any longer.
                }
                count += Row.isEntity(row.key()) ? 1 : 0;
            } else {
                if (CellKeys.isBelowEntity(row.key())) {
                    indices.add(row.key(), new String(row.value(), UTF_8));
                }
                if (schema == null || !(IndexStates.isLocal(row.key()) || LengthDigest.isKey(row.key()))) {
                    others.accept(row);
                }
            }
            hashed = count;
        }
        String mismatch = indices.mismatch();
        if (mismatch != null) {
            throw new Codec.CodecException(mismatch, null);
        }
        digest.number(count).number(table.size());
        if (feedEnd.count() > 0) {
            digest.number(feedEnd.count()).number(feedEnd.history());
        }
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
