package io.murmuration.machine.internal;

import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.internal.Cells.Cell;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a page is read from: the entities of a kind, a table or an index. Each item has a position, and positions ascend
 * as texts, so that all pages are merged alike. An entity's position is its key. Any other is the end of a cell's key
 * in hexadecimal, with its bits inverted if the order is descending. The names of the components are a wire format.
 *
 * @param kind the kind, if there is neither a table nor an index. Otherwise empty, or a slash and the only partition
 * @param from the lower bound of the cells, in hexadecimal
 * @param until their exclusive upper bound, or empty
 * @param table the table's name, or empty
 * @param index the index's id, or empty
 * @param descending whether the highest cell comes first
 */
public record PageSource(String kind, String table, String index, String from, String until, boolean descending) {
    /** The entities of the first kind. */
    public static final PageSource ENTITIES = ofKind("");

    /** Receives the items of a scan. */
    @FunctionalInterface
    public interface Visitor {
        /** Returns whether to continue. {@code bytes} counts toward the size of a page. */
        boolean visit(String position, Cell cell, int bytes);
    }

    /** The entities of a kind. */
    public static PageSource ofKind(String kind) {
        return new PageSource(kind, "", "", "", "", false);
    }

    boolean listsKind() {
        return table.isEmpty() && index.isEmpty();
    }

    /** This table or index within one partition. */
    PageSource in(String partition) {
        return new PageSource("/" + partition, table, index, from, until, descending);
    }

    @Nullable
    String partition() {
        return kind.startsWith("/") ? kind.substring(1) : null;
    }

    /** Visits the items of all entities in a range. Returns the position at which it has stopped early, if it has. */
    public Optional<String> scan(EntityState<?> state, KeyRange range, Visitor visitor) {
        return new PageScan(this, Kinds.of(state.schema()), (Cells) state.table(), range, visitor).acrossEntities();
    }

    /** Counts the items of all entities in a range, whatever its limit. */
    public RowCount count(EntityState<?> state, KeyRange range) {
        Kinds kinds = Kinds.of(state.schema());
        Cells cells = (Cells) state.table();
        Catalog.requireTrusted(cells, kinds.indexId(index));
        RowCounter counter = new RowCounter(RowCount.LIMIT_MAX, () -> {});
        int[] deleted = {0};
        var _ = new PageScan(this, kinds, cells, range, counter).acrossWithoutGaps(marker -> {
            if (++deleted[0] > RowCount.LIMIT_MAX) {
                throw IndexNotReady.unswept();
            }
        });
        return counter.count();
    }

    /** Reads a page from all entities. */
    @SuppressWarnings("unchecked") // the builder has checked the types
    public <T> Page<T> page(EntityState<?> state, KeyRange range) {
        if (equals(ENTITIES)) {
            return (Page<T>) state.page(range);
        }
        List<Page.Entry<T>> entries = new ArrayList<>();
        long[] size = {0};
        Optional<String> next = scan(state, range, (position, cell, bytes) -> {
            size[0] += bytes;
            return !PageQuery.isFull(entries.size(), size[0], range.limit())
                    && entries.add(new Page.Entry<>(position, (T) cell.value()));
        });
        return new Page<>(entries, next);
    }

    String positionOf(byte[] suffix) {
        return HexFormat.of().formatHex(descending ? CellKeys.inverted(suffix) : suffix);
    }

    byte[] suffixAt(String position) {
        byte[] bytes = HexFormat.of().parseHex(position);
        return descending ? CellKeys.inverted(bytes) : bytes;
    }
}
