package io.murmuration.data;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.CellLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * What the checks of a schema need of a backup. Its description follows its rows, so this takes a pass of its own.
 *
 * @param cells the description, the states of indices, and the first value of each table and kind
 * @param isPlain whether it holds one state
 */
public record BackupOutline(Snapshot head, RowTable cells, boolean isPlain) {

    /** Reads a checked file, and decodes none of its values. */
    public static BackupOutline read(Path file, Codec codec) throws IOException {
        try (BackupRows rows = new BackupRows(file)) {
            Snapshot head = rows.head();
            RowTable cells = RowTable.empty(codec);
            Set<String> ranges = new HashSet<>();
            byte[] end = CellKeys.end();
            Row row = rows.next();
            for (; row != null && Arrays.compareUnsigned(row.key(), end) < 0; row = rows.next()) {
                String range = CellLayout.outlinedRange(row.key());
                if (range != null && ranges.add(range)) {
                    cells = cells.applyEdit(new RowTable.Edit(row.key(), 0, row.value()), 0);
                }
            }
            boolean onlyFeed = row != null && ranges.isEmpty() && head.managed().rows() == null;
            return new BackupOutline(head, cells, !rows.hasTable() || onlyFeed);
        }
    }

    /** Whether it is of a machine of entities. An empty table can be of either sort of machine. */
    public boolean hasEntities() {
        return cells.size() > 0 || head.managed().rows() != null;
    }
}
