package io.murmuration.machine.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.spi.EntityRefused;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds and builds the cells of entities outside a fold, for operators' tools. Immutable. */
public final class CellLayout {
    private static final List<Space> OUTLINED =
            List.of(Space.CATALOG, Space.PENDING, Space.SCHEMA, Space.PROBLEM, Space.STALE);

    private final Kinds kinds;

    /** The layout of a machine's kinds. */
    public CellLayout(Kinds kinds) {
        this.kinds = kinds;
    }

    /** The kind whose entities own a table's rows. It throws if the table is not declared. */
    public String kindOf(String table) {
        return kinds.table(table).kind();
    }

    /** The key of a row whose entity has no deleted rows. */
    public static byte[] row(String table, String entity, String key) {
        return Space.ROW.key(table, entity, "0", key);
    }

    /** The key of the cell that says that an entity awaits an answer. */
    public static byte[] awaited(String kind, String entity, UUID request) {
        return Space.PENDING.key(kind, entity, request.toString());
    }

    /** Visits the requests whose answers an entity awaits. Returns whether the visitor has stopped it. */
    public static boolean scanAwaited(Cells cells, String kind, String entity, Predicate<String> continues) {
        byte[] prefix = Space.PENDING.key(kind, entity);
        return cells.scan(
                        CellKeys.after(prefix),
                        CellKeys.endOf(prefix),
                        false,
                        cell -> continues.test(CellKeys.parts(cell.key()).get(2)))
                != null;
    }

    /**
     * Visits an entity's rows after a position, which is a table, a slash and a row's key. Returns whether the visitor
     * has stopped it.
     */
    public boolean scanRows(Cells cells, String kind, String entity, String after, Predicate<Cells.Cell> continues) {
        String[] position = after.split("/", 2);
        for (Relation table : kinds.named(kind).tables) {
            Cells.Cell stored = cells.cell(Space.GENERATION.key(table.name(), entity));
            byte[] prefix = Space.ROW.key(table.name(), entity, stored.exists() ? (String) stored.value() : "0");
            int order = table.name().compareTo(position[0]);
            byte[] from = order == 0 && position.length == 2
                    ? CellKeys.after(CellKeys.join(prefix, CellKeys.part(position[1])))
                    : prefix;
            if (order >= 0 && cells.scan(from, CellKeys.endOf(prefix), false, continues) != null) {
                return true;
            }
        }
        return false;
    }

    /**
     * Names the range of a key if the checks of a schema read that range's first cell, and is otherwise null. The
     * number of such ranges depends only on that of tables, kinds and indices.
     */
    public static @Nullable String outlinedRange(byte[] key) {
        if (CellKeys.holdsValue(key)) {
            return StoredRelations.nameOf(key);
        }
        for (Space space : OUTLINED) {
            if (space.includes(key)) {
                return space + " " + CellKeys.parts(key).stream().findFirst().orElse("");
            }
        }
        return null;
    }

    /** Passes on the id of each index of a machine version that cannot take a row or entity, with the reason. */
    public void tryIndices(byte[] key, Object value, int version, BiConsumer<String, String> refusals) {
        for (IndexSpec<?, ?> index :
                kinds.relation(StoredRelations.nameOf(key)).indices().values()) {
            try {
                if (index.existsIn(version)) {
                    var _ = index.sortKey(key, value);
                }
            } catch (EntityRefused refused) {
                refusals.accept(index.id, String.valueOf(refused.getMessage()));
            }
        }
    }

    /** Begins the cells of a new group at a machine version. */
    public Builder newBuilder(int version, BiConsumer<byte[], byte[]> cells) {
        return new Builder(version, cells);
    }

    /** Derives index entries and catalogs from entities and rows, which come in any order. Not thread-safe. */
    public final class Builder {
        private final int version;
        private final BiConsumer<byte[], byte[]> cells;
        private final Map<Relation, long[]> counts = new LinkedHashMap<>();

        private Builder(int version, BiConsumer<byte[], byte[]> cells) {
            this.version = version;
            this.cells = cells;
        }

        /** Indexes a row, or an entity if the table is empty. It throws if an index refuses the value. */
        public void index(String kind, String table, byte[] key, Object value) {
            Relation relation = table.isEmpty() ? kinds.named(kind).entities : kinds.table(table);
            if (relation.hasCatalogIn(version)) {
                counts.computeIfAbsent(relation, any -> new long[1])[0] += relation.isTable() ? 1 : 0;
            }
            for (IndexSpec<?, ?> index : relation.indices().values()) {
                if (index.existsIn(version)) {
                    index.entries(key, index.sortKey(key, value))
                            .forEach(entry -> cells.accept(entry, CellKeys.PRESENT.getBytes(UTF_8)));
                }
            }
        }

        /** Adds the catalogs, also of empty relations, and a description. */
        public void finish(StoredSchema schema) {
            schema.indices().values().forEach(name -> counts.putIfAbsent(kinds.relation(name), new long[1]));
            cells.accept(StoredSchema.key(), schema.text().getBytes(UTF_8));
            finish();
        }

        /** Adds the catalogs. */
        public void finish() {
            counts.forEach((relation, rows) -> cells.accept(
                    Space.CATALOG.key(relation.name()),
                    new Catalog(
                                    version,
                                    rows[0],
                                    Catalog.NONE.at(version, relation, true).indices())
                            .text()
                            .getBytes(UTF_8)));
        }
    }
}
