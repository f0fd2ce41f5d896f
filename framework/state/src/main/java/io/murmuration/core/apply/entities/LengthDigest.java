package io.murmuration.core.apply.entities;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.core.model.hash.QuickHash;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.internal.CellKeys;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * A digest of the keys and lengths that a replica has not taken from logged results: the cells that it had before its
 * first result, and what it has written for changes of the schema. Those can differ between members, because equal
 * values have several encodings and each member builds its own indices. Replicas with equal digests at one index have
 * the same cells with the same lengths, so one may take the length of a replaced value from another.
 *
 * <p>It is a cell itself, and so travels with the cells that it describes. It is stored and logged, so it must never
 * change. Not thread-safe.
 */
public final class LengthDigest {
    /** That of a state which was too large to read at its first description. It equals no other. */
    public static final long NONE = 0;

    private static final byte[] KEY = CellKeys.lengthDigest();
    private static final byte[] END = CellKeys.end();

    // What one entry reads at most.
    private static final int CELLS_MAX = 16_384;
    private static final int BYTES_MAX = 4 << 20;

    private final QuickHash hash = new QuickHash();
    private long sum;
    private long cells;
    private long bytes;

    /** Adds a row, in any order. It ignores timers, effects, idempotency keys and events. */
    public void add(byte[] key, byte[] value) {
        if (Arrays.compareUnsigned(key, END) < 0) {
            sum += hash.bytes(key).number(value.length).take();
            cells++;
            bytes += Row.size(key, value);
        }
    }

    /** The cell for what has been added. */
    public Row row() {
        return new Row(KEY, HexFormat.of().toHexDigits(sum).getBytes(UTF_8));
    }

    public static boolean isKey(byte[] key) {
        return Arrays.equals(key, KEY);
    }

    public static long of(RowTable table) {
        byte[] stored = table.valueOf(KEY);
        return stored.length == 0 ? NONE : HexFormat.fromHexDigitsToLong(new String(stored, UTF_8));
    }

    /** Gives a table its first digest at a log index, unless it is large. */
    public static RowTable begun(RowTable table, long index) {
        LengthDigest all = new LengthDigest();
        boolean small = table.size() <= CELLS_MAX
                && null
                        == table.scan(new byte[0], END, false, cell -> {
                            all.add(cell.key(), cell.stored());
                            return all.cells <= CELLS_MAX && all.bytes <= BYTES_MAX;
                        });
        return small ? all.storedIn(table, index) : table;
    }

    /** Extends a table's digest with the writes that have led to that table at a log index. */
    public static RowTable extended(RowTable table, long index) {
        List<RowTable.Edit> edits = table.editsAt(index);
        LengthDigest next = new LengthDigest();
        next.sum = QuickHash.mix(of(table), index);
        for (RowTable.Edit edit : edits) {
            if (edit.value() != null) {
                next.add(edit.key(), edit.value());
            }
        }
        return next.cells == 0 ? table : next.storedIn(table, index);
    }

    private RowTable storedIn(RowTable table, long index) {
        return table.applyEdit(new RowTable.Edit(KEY, table.valueOf(KEY).length, row().value()), index);
    }
}
