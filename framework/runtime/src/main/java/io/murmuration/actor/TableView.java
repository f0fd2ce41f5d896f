package io.murmuration.actor;

import io.murmuration.actor.table.TableEngine.CacheUse;
import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.apply.schema.SchemaFinding;
import io.murmuration.machine.internal.IndexProgress;
import java.util.List;
import java.util.function.Supplier;

/**
 * Describes a replica's table of entities, for metrics, {@code explain()} and the console. In the heap, it has only
 * {@code entities} and {@code encodedBytes}.
 *
 * @param encodedBytes the size of the keys and entities in a backup
 * @param diskBytes the size of the table's files as of the last snapshot
 * @param unwrittenBytes the heap that changes take until they are written
 * @param full whether those changes, or those of all tables of the node, have reached their limit
 * @param cache the cache that all tables of the node share
 * @param unreadable the finding about entities that this release cannot decode or that are corrupt, or empty
 * @param building the indices that are being built
 * @param schema the findings about undeclared data and indices
 */
public record TableView(
        boolean onDisk,
        long entities,
        long encodedBytes,
        long diskBytes,
        long unwrittenBytes,
        boolean full,
        CacheUse cache,
        String unreadable,
        List<IndexProgress> building,
        List<SchemaFinding> schema) {

    /** Describes a table without blocking. {@code cache} is called only for a table on disk. */
    public static TableView of(
            RowTable table,
            Supplier<CacheUse> cache,
            String unreadable,
            List<IndexProgress> building,
            List<SchemaFinding> schema) {
        Backing disk = table.backing();
        return disk == null
                ? new TableView(
                        false, table.size(), table.rowBytes(), 0, 0, false, CacheUse.NONE, unreadable, building, schema)
                : new TableView(
                        true,
                        table.size(),
                        table.rowBytes(),
                        disk.diskBytes(),
                        table.changesBytes(),
                        table.isFull() || disk.memory().waits(TableMemory.Use.CHANGES),
                        cache.get(),
                        (unreadable + " " + disk.damage()).strip(),
                        building,
                        schema);
    }

    /** The value of {@code murmuration.entities.storage}. */
    public String storage() {
        return onDisk ? "disk" : "heap";
    }
}
