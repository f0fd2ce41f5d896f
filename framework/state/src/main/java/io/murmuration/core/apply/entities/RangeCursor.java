package io.murmuration.core.apply.entities;

import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.internal.KeyTree;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of a table in either direction. It jumps over the table's {@link Gaps}, and adds those that it finds.
 */
final class RangeCursor implements RowCursor {
    private final RowTable table;
    private final boolean descending;
    private @Nullable MergedCursor rows;
    private boolean extendsGap;

    // The part of the range beyond the last row.
    private byte[] from;
    private byte[] until;

    RangeCursor(RowTable table, byte[] from, byte[] until, boolean descending) {
        this.table = table;
        this.from = from;
        this.until = until;
        this.descending = descending;
        // Deletions that have left the tree are not seen here, but the disk would still step over them.
        KeyTree.Node<byte[]> gap = descending ? table.gaps.justBelow(until) : table.gaps.containing(from);
        extendsGap = gap != null;
        if (gap == null) {
            open(from, until);
        } else {
            openBehind(gap);
        }
    }

    private void openBehind(KeyTree.Node<byte[]> gap) {
        open(descending ? from : Objects.requireNonNull(gap.value()), descending ? gap.key() : until);
    }

    private void open(byte[] lowest, byte[] end) {
        close();
        rows = Arrays.compareUnsigned(lowest, end) < 0 ? table.merged(lowest, end, descending) : null;
    }

    @Override
    public @Nullable Row next() {
        int passed = 0;
        Row row = step();
        for (; row != null && row.isDeleted(); row = step()) {
            KeyTree.Node<byte[]> gap = ++passed % Gaps.DELETIONS_MIN == 0 ? table.gaps.containing(row.key()) : null;
            if (gap != null) {
                openBehind(gap);
            }
        }
        if (extendsGap || passed >= Gaps.DELETIONS_MIN) {
            extendsGap = false;
            table.gaps = table.gaps.with(
                    row != null && descending ? Gaps.after(row.key()) : from,
                    row != null && !descending ? row.key() : until);
        }
        if (row != null && descending) {
            until = row.key();
        } else if (row != null) {
            from = Gaps.after(row.key());
        }
        return row;
    }

    private @Nullable Row step() {
        return rows == null ? null : rows.nextOfEither();
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
            rows = null;
        }
    }
}
