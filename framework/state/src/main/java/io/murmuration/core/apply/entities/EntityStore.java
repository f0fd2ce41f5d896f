package io.murmuration.core.apply.entities;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Owns the current version of a replica's {@link RowTable}. Folds, timers, effects, idempotency keys and the feed all
 * write through it. The store of a plain state holds only its feed. Not thread-safe.
 */
public final class EntityStore {
    private @Nullable RowTable table;

    public EntityStore(@Nullable RowTable table) {
        this.table = table;
    }

    /** False for a plain state without a feed. */
    public boolean exists() {
        return table != null;
    }

    public RowTable table() {
        return Objects.requireNonNull(table);
    }

    public void replace(@Nullable RowTable next) {
        table = next;
    }

    /** Makes a write of the entry at an index. */
    public void apply(RowTable.Edit edit, long index) {
        table = table().applyEdit(edit, index);
    }
}
