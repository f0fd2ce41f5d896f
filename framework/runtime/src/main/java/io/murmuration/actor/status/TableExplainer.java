package io.murmuration.actor.status;

import io.murmuration.Finding;
import io.murmuration.actor.TableView;
import io.murmuration.core.apply.schema.SchemaFinding;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The sentences about a table of entities. Those that extend another begin with a space, or are empty. */
final class TableExplainer {

    private TableExplainer() {}

    /** Extends the summary. */
    static String size(@Nullable TableView table) {
        return table == null
                ? ""
                : contents(table)
                        + table.building().stream()
                                .map(index -> " " + index.sentence())
                                .collect(Collectors.joining())
                        + table.schema().stream()
                                .filter(finding -> kindOf(finding) == null)
                                .map(finding -> " " + finding.sentence())
                                .collect(Collectors.joining());
    }

    /** Returns null for work that needs no operator, which only the summary mentions. */
    static Finding.@Nullable Kind kindOf(SchemaFinding finding) {
        return switch (finding.kind()) {
            case UNDECLARED_DATA -> Finding.Kind.UNDECLARED_DATA;
            case INDEX_INVALID -> Finding.Kind.INDEX_INVALID;
            case INDEX_BLOCKED -> Finding.Kind.INDEX_BLOCKED;
            case UPGRADE_FAILED -> Finding.Kind.UPGRADE_FAILED;
            case DROPS_FIELDS -> Finding.Kind.UNREADABLE_ENTITIES;
            case PENDING -> null;
        };
    }

    private static String contents(TableView table) {
        String size = String.format(
                Locale.ROOT,
                " Its table %s holds %,d %s in %,d bytes",
                table.onDisk() ? "on disk" : "in the heap",
                table.entities(),
                table.entities() == 1 ? "entity" : "entities",
                table.encodedBytes());
        if (!table.onDisk()) {
            return size + ".";
        }
        long lookups = table.cache().hits() + table.cache().misses();
        return String.format(
                Locale.ROOT,
                "%s, with %,d bytes of files and %,d of unwritten changes.%s",
                size,
                table.diskBytes(),
                table.unwrittenBytes(),
                lookups == 0
                        ? ""
                        : String.format(
                                Locale.ROOT,
                                " This node's cache has served %d %% of %,d reads.",
                                table.cache().hits() * 100 / lookups,
                                lookups));
    }

    /** Folding waits for the snapshot that writes the changes. */
    static String waitsForSnapshot(TableView table, long applied, long commit) {
        return String.format(
                Locale.ROOT,
                "This node has applied %,d of %,d committed entries, and waits for a snapshot to write its changed"
                        + " entities, which fill their share of the memory (%,d bytes), or those of other groups."
                        + " The disk is too slow for the"
                        + " load, or the share too small: check the disk, or raise murmuration.entities.memory-max and"
                        + " the heap.",
                applied,
                commit,
                table.unwrittenBytes());
    }

    /** Extends a finding that blames slow folds. */
    static String slowFolds(@Nullable TableView table) {
        return table == null || !table.onDisk()
                ? ""
                : " Folds wait for the disk when an entity is not in the cache, so check the disk, and raise"
                        + " murmuration.entities.memory-max if the cache often misses.";
    }

    /** Extends a finding about a failed snapshot. */
    static String largeSnapshots(@Nullable TableView table) {
        return table == null || table.onDisk()
                ? ""
                : String.format(
                        Locale.ROOT,
                        " If the entities (%,d bytes) are too large for a snapshot or the heap, set"
                                + " murmuration.entities.storage = disk, which has neither limit.",
                        table.encodedBytes());
    }
}
