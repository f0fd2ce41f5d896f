package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the data of tables and kinds by their stored names, declared or not. Each costs a few seeks. */
public final class StoredRelations {
    private StoredRelations() {}

    /** Whether this is the name of a kind's relation. */
    public static boolean isKind(String name) {
        return name.startsWith("/");
    }

    /** Names a relation for people, after "the". */
    public static String label(String name) {
        return name.equals("/") ? "first kind" : isKind(name) ? "kind " + name.substring(1) : "table " + name;
    }

    /** The relation of an entity or a row. */
    public static String nameOf(byte[] key) {
        if (CellKeys.isOfFirstKind(key)) {
            return "/";
        }
        return CellKeys.isEntity(key)
                ? "/" + CellKeys.namesOf(key).get(0)
                : CellKeys.parts(key).get(0);
    }

    /** All relations that have entities or rows. */
    public static List<String> in(Cells cells) {
        List<String> names = new ArrayList<>();
        byte[] end = CellKeys.endOf(Space.ROW.key());
        for (Cell first = cells.scan(new byte[0], end, false, any -> false); first != null; ) {
            String name = nameOf(first.key());
            names.add(name);
            first = cells.scan(Relation.named(name).until(), end, false, any -> false);
        }
        return names;
    }

    /** The first entity or row of a relation, or null. */
    public static @Nullable Cell first(Cells cells, String name) {
        Relation relation = Relation.named(name);
        return cells.scan(relation.from(), relation.until(), false, any -> false);
    }

    /** Whether a relation has entities or rows, or awaits answers. */
    public static boolean hasData(Cells cells, String name) {
        return first(cells, name) != null || awaitsAnswers(cells, name);
    }

    /** Whether a relation is a kind with pending requests. */
    public static boolean awaitsAnswers(Cells cells, String name) {
        return isKind(name) && cells.scanPrefix(Space.PENDING.key(name.substring(1)), any -> false) != null;
    }

    /** Whether {@link #erase} has anything left to do. */
    public static boolean hasCells(Cells cells, String name) {
        return prefixes(name).anyMatch(prefix -> cells.scanPrefix(prefix, any -> false) != null);
    }

    static void erase(CellWriter writer, String name, int limit) {
        int[] left = {limit};
        for (byte[] prefix : prefixes(name).toList()) {
            if (left[0] > 0) {
                writer.cells().scanPrefix(prefix, cell -> {
                    writer.set(cell, null);
                    return --left[0] > 0;
                });
            }
        }
    }

    /** The catalog goes last, because deleting an entity counts its rows there. The first kind is never erased. */
    private static Stream<byte[]> prefixes(String name) {
        return isKind(name)
                ? Stream.of(Relation.named(name).from(), Space.PENDING.key(name.substring(1)), Space.CATALOG.key(name))
                : Stream.of(Space.ROW, Space.GARBAGE, Space.GENERATION, Space.CATALOG)
                        .map(space -> space.key(name));
    }
}
