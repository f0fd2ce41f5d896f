package io.murmuration.machine.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.machine.KeyRange;
import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One scan of a {@link PageSource}. It checks each entry of an index against its row. Not thread-safe. */
final class PageScan {
    /** What an item takes in a page besides its position and value. */
    private static final int OVERHEAD_BYTES = 32;

    private final PageSource source;
    private final Kinds kinds;
    private final Cells cells;
    private final KeyRange range;
    private final PageSource.Visitor visitor;
    private Optional<String> next = Optional.empty();
    private int skipped;
    private @Nullable Consumer<byte[]> skipCounter;

    PageScan(PageSource source, Kinds kinds, Cells cells, KeyRange range, PageSource.Visitor visitor) {
        this.source = source;
        this.kinds = kinds;
        this.cells = cells;
        this.range = range;
        this.visitor = visitor;
    }

    Optional<String> acrossEntities() {
        Catalog.requireTrusted(cells, kinds.indexId(source.index()));
        return across();
    }

    /**
     * Scans across entities for the fold or query of one. It never ends among deleted rows, because a fold would take
     * the empty page for proof that a value is unused. Instead it reports each of them, by the key that marks it as
     * garbage, to a counter, which throws at its limit.
     */
    Optional<String> acrossWithoutGaps(Consumer<byte[]> counter) {
        skipCounter = counter;
        return across();
    }

    private Optional<String> across() {
        String table = source.table();
        if (!source.index().isEmpty()) {
            return acrossIndex();
        }
        if (table.isEmpty()) {
            String kind = kinds.named(source.kind()).name();
            cells.scan(CellKeys.entity(kind, range.from()), CellKeys.endOfKind(kind), false, cell -> {
                String key = CellKeys.entityIn(cell.key());
                return isWithin(key) && visit(key, cell);
            });
            return next;
        }
        if (!source.from().isEmpty() || !source.until().isEmpty()) {
            throw Refusals.of("The keys of the table " + table
                    + " are ordered only within an entity. Use answeringRows, or an index.");
        }
        byte[] rows = kinds.table(table).from();
        String partition = source.partition();
        if (partition == null) {
            return scan(rows, deleted(1), row -> row);
        }
        // The keys of other partitions, such as acme-2/x, lie between acme and acme/x.
        byte[] bare = CellKeys.join(rows, CellKeys.part(kinds.partitions().checked(partition)));
        byte[] others = CellKeys.join(
                rows,
                CellKeys.escaped(CellKeys.utf8(partition + kinds.partitions().separator())));
        for (byte[] from : source.descending() ? List.of(others, bare) : List.of(bare, others)) {
            if (scan(rows, from, CellKeys.endOf(from), deleted(1), row -> row).isPresent()) {
                break;
            }
        }
        return next;
    }

    /** The positions within a partition omit its prefix, so none can lead out of it. */
    private Optional<String> acrossIndex() {
        String id = kinds.indexId(source.index());
        Relation relation = kinds.relationOfIndex(id);
        IndexSpec<?, ?> index = Catalog.requireComplete(cells, relation, id);
        byte[] prefix = Space.SHARED_INDEX.key(id);
        String partition = source.partition();
        if (partition != null) {
            prefix = CellKeys.join(prefix, index.prefixOf(kinds.partitions().checked(partition)));
            if (!index.isPerPartition()) {
                throw Refusals.of("The index " + id + " spans partitions. Add .perPartition() to its constant.");
            }
        } else if (index.isPerPartition()
                && !(source.from().isEmpty() && source.until().isEmpty())) {
            throw Refusals.of("The values of the index " + id
                    + " are ordered only within a partition. Add .in(partition) to the range.");
        }
        return scan(prefix, deleted(2), entry -> rowOf(index, entry, relation.keyOf(entry.key())));
    }

    Optional<String> within(Relation table, String entity, String generation) {
        if (source.index().isEmpty()) {
            return scan(Space.ROW.key(table.name(), entity, generation), any -> false, row -> row);
        }
        String id = kinds.indexId(source.index());
        IndexSpec<?, ?> index = Catalog.requireComplete(cells, kinds.relationOfIndex(id), id);
        byte[] entries = Space.OWN_INDEX.key(id, entity, generation);
        return scan(
                index.isPerPartition() ? CellKeys.join(entries, index.prefixOf(entity)) : entries,
                any -> false,
                entry -> rowOf(
                        index,
                        entry,
                        Space.ROW.key(
                                table.name(),
                                entity,
                                generation,
                                CellKeys.parts(entry.key()).get(4))));
    }

    /** Recognizes and counts the cells of deleted entities by a part of their keys, which the generation follows. */
    private Predicate<Cell> deleted(int entityPart) {
        if (source.table().isEmpty() || cells.scanPrefix(Space.GARBAGE.key(source.table()), any -> false) == null) {
            return any -> false;
        }
        Map<List<String>, Cell> known = new HashMap<>();
        return cell -> {
            Cell marker = known.computeIfAbsent(
                    CellKeys.parts(cell.key()).subList(entityPart, entityPart + 2),
                    owner -> cells.cell(Space.GARBAGE.key(source.table(), owner.get(0), owner.get(1))));
            if (marker.exists() && skipCounter != null) {
                skipCounter.accept(marker.key());
            }
            return marker.exists();
        };
    }

    private Optional<String> scan(byte[] prefix, Predicate<Cell> deleted, UnaryOperator<Cell> rowOf) {
        byte[] from = CellKeys.join(prefix, HexFormat.of().parseHex(source.from()));
        byte[] until = source.until().isEmpty()
                ? CellKeys.endOf(prefix)
                : CellKeys.join(prefix, HexFormat.of().parseHex(source.until()));
        return scan(prefix, from, until, deleted, rowOf);
    }

    private Optional<String> scan(
            byte[] prefix, byte[] from, byte[] until, Predicate<Cell> deleted, UnaryOperator<Cell> rowOf) {
        if (!range.from().isEmpty()) {
            byte[] start = CellKeys.join(prefix, source.suffixAt(range.from()));
            if (source.descending() && Arrays.compareUnsigned(start, until) < 0) {
                until = CellKeys.after(start);
            } else if (!source.descending() && Arrays.compareUnsigned(start, from) > 0) {
                from = start;
            }
        }
        cells.scan(from, until, source.descending(), cell -> {
            String position = source.positionOf(Arrays.copyOfRange(cell.key(), prefix.length, cell.key().length));
            return isWithin(position) && (deleted.test(cell) ? skip(position) : visit(position, rowOf.apply(cell)));
        });
        return next;
    }

    private boolean isWithin(String position) {
        return range.until().isEmpty()
                || KeyRange.compare(position, range.until().get()) < 0;
    }

    private boolean skip(String position) {
        return skipCounter != null || ++skipped <= kinds.batches().skipped() || endAt(position);
    }

    private boolean visit(String position, Cell cell) {
        int stored = cell.stored().length;
        return visitor.visit(
                        position, cell, stored == 0 ? 0 : OVERHEAD_BYTES + position.getBytes(UTF_8).length + stored)
                || endAt(position);
    }

    private boolean endAt(String position) {
        next = Optional.of(position);
        return false;
    }

    private Cell rowOf(IndexSpec<?, ?> index, Cell entry, byte[] key) {
        if (visitor instanceof RowCounter) {
            return entry;
        }
        Cell row = cells.cell(key);
        Object value = row.exists() ? row.value() : null;
        if (value == null
                || index.entries(key, index.storedSortKey(key, value)).stream()
                        .noneMatch(expected -> Arrays.equals(expected, entry.key()))) {
            cells.rules().distrust(index.id);
            throw Catalog.mismatch(cells, index.id);
        }
        return new Decoded(key, true, value, row.stored());
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Decoded(byte[] key, boolean exists, Object value, byte[] stored) implements Cell {}
}
