package io.murmuration.core.apply.entities;

import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.internal.KeyTree;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the rows on disk with the changes in the heap laid over them. */
final class MergedCursor implements RowCursor {
    private final Iterator<KeyTree.Node<byte[]>> changes;
    private final RowCursor stored;
    private final int direction;
    private @Nullable Row change;
    private @Nullable Row row;
    private boolean storedEnded;

    MergedCursor(Iterator<KeyTree.Node<byte[]>> changes, RowCursor stored, boolean descending) {
        this.direction = descending ? -1 : 1;
        this.changes = changes;
        this.stored = stored;
    }

    @Override
    public @Nullable Row next() {
        Row next;
        do {
            next = nextOfEither();
        } while (next != null && next.isDeleted());
        return next;
    }

    /** Also returns deletions. */
    @Nullable
    Row nextOfEither() {
        if (change == null && changes.hasNext()) {
            KeyTree.Node<byte[]> node = changes.next();
            change = new Row(node.key(), Objects.requireNonNull(node.value()));
        }
        if (row == null && !storedEnded) {
            row = stored.next();
            storedEnded = row == null;
        }

        int order = change == null ? 1 : row == null ? -1 : direction * Arrays.compareUnsigned(change.key(), row.key());
        Row next = order <= 0 ? change : row;
        change = order <= 0 ? null : change;
        row = order >= 0 ? null : row;
        return next;
    }

    @Override
    public void close() {
        stored.close();
    }
}
