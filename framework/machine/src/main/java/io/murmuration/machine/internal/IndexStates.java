package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The indices of a state, by their ids.
 *
 * @param maintained the relation of each index that is complete or being built
 * @param building those that are being built
 * @param problems why a build is blocked, or why an index that is not maintained waits for an operator
 * @param stale those whose entries are wrong on this replica. Unlike the rest, that is not replicated
 */
public record IndexStates(
        Map<String, String> maintained, Set<String> building, Map<String, String> problems, Map<String, Stale> stale) {

    /** Why a replica's entries are wrong. The names are stored. */
    public enum Stale {
        /** The index was not maintained here. It is built again once all members declare it. */
        OUTDATED,
        /** Its function gives other values, which a new build need not cure. */
        MISMATCHED
    }

    /** Reads a few cells for each table and index. */
    public static IndexStates read(Cells cells) {
        IndexStates all =
                new IndexStates(new TreeMap<>(), new TreeSet<>(), texts(cells, Space.PROBLEM), new TreeMap<>());
        texts(cells, Space.STALE).forEach((id, why) -> all.stale.put(id, Stale.valueOf(why)));
        texts(cells, Space.CATALOG).forEach((relation, text) -> {
            for (Catalog.Stored index : Catalog.parse(text).indices()) {
                all.maintained.put(index.id(), relation);
                if (index.phase() != Catalog.Phase.COMPLETE) {
                    all.building.add(index.id());
                }
            }
        });
        return all;
    }

    private static Map<String, String> texts(Cells cells, Space space) {
        Map<String, String> all = new TreeMap<>();
        cells.scanPrefix(
                space.key(), cell -> all.put(CellKeys.parts(cell.key()).get(0), (String) cell.value()) == null);
        return all;
    }

    /** Marks an index at a log index. The first cause stays, because it explains the later ones. */
    public static Cells marked(Cells cells, String id, Stale why, long index) {
        Cell mark = cells.cell(Space.STALE.key(id));
        return mark.exists() ? cells : cells.with(mark, why.name(), index);
    }

    /** Whether this is the key of such a mark. */
    public static boolean isMark(byte[] key) {
        return Space.STALE.includes(key);
    }

    /** The id of the index that a mark concerns. */
    public static String markedBy(byte[] mark) {
        return CellKeys.parts(mark).get(0);
    }

    /** Whether the replicas of a state with a description may differ in this cell. */
    public static boolean isLocal(byte[] key) {
        return Space.SHARED_INDEX.includes(key) || Space.OWN_INDEX.includes(key) || isMark(key);
    }
}
