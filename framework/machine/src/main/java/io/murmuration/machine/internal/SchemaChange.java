package io.murmuration.machine.internal;

import io.murmuration.machine.internal.Catalog.Stored;
import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import io.murmuration.machine.internal.IndexStates.Stale;
import io.murmuration.machine.spi.EntityRefused;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A logged change of the stored schema, or a bounded step of the work that follows from one. Its effect on replicated
 * cells does not depend on the release, and one that no longer applies does nothing. Replay depends on all of this.
 *
 * @param step what happens
 * @param target the id of an index, or the name of a relation
 * @param detail a description or a reason
 */
public record SchemaChange(Step step, String target, String detail) {

    /** The names are stored. */
    public enum Step {
        /** Replaces the description, and discards the indices that it lacks. */
        DESCRIBE,
        /** Adds the fingerprints in the detail to the {@link TypeHistory}. */
        ADOPT,
        /** Begins to build an index. */
        BEGIN,
        /** Indexes the next rows. */
        BUILD,
        /** Notes why that has failed. */
        BLOCK,
        /** Stops maintaining an index. With a reason, it is not built again until it is discarded without one. */
        DISCARD,
        /** Deletes entries of an index that was discarded. */
        CLEAR,
        /** Removes a table or kind from the description. */
        DROP,
        /** Deletes data of one that was dropped. */
        ERASE,
        /**
         * Ends a {@link PendingUpgrade}. The entry has its command's result, or the detail is a timer's command, or
         * there is none.
         */
        UPGRADE,
        /** Notes why that has failed. */
        UPGRADE_FAILED,
        /** Replaces the members' {@link ReleaseDigests} with those in the detail. */
        ANNOUNCE,
        /** Discards an index so that it is built again, but once for the digest in the detail. */
        REBUILD
    }

    /** A change without a detail. */
    public SchemaChange(Step step, String target) {
        this(step, target, "");
    }

    /** Reverses {@link #text}. */
    public static SchemaChange parse(String text) {
        String[] parts = text.split(" ", 3);
        return new SchemaChange(Step.valueOf(parts[0]), parts[1], parts[2]);
    }

    /** Whether it concerns the {@link PendingUpgrade}. */
    public boolean isOfUpgrade() {
        return step == Step.UPGRADE || step == Step.UPGRADE_FAILED;
    }

    /** The logged form. */
    public String text() {
        return step + " " + target + " " + detail;
    }

    /** Returns the cells after this change at a log index. Only a dry run of {@link Step#BUILD} may be refused. */
    public Cells applyTo(Cells cells, Kinds kinds, long index, int version) {
        CellWriter writer = new CellWriter(cells, index, version);
        IndexStates indices = IndexStates.read(cells);
        switch (step) {
            case DESCRIBE -> describe(writer, indices);
            case ADOPT -> adopt(writer);
            case BEGIN -> {
                String name = Objects.requireNonNull(StoredSchema.read(cells))
                        .indices()
                        .get(target);
                if (name != null) {
                    begin(writer, Relation.named(name), target);
                }
            }
            case BUILD -> {
                if (indices.building().contains(target)) {
                    build(
                            writer,
                            kinds.relation(
                                    Objects.requireNonNull(indices.maintained().get(target))),
                            kinds.batches());
                }
            }
            case BLOCK -> {
                if (indices.building().contains(target)) {
                    writer.set(Space.PROBLEM.key(target), detail);
                }
            }
            case DISCARD -> discard(writer, indices, target, detail);
            case ANNOUNCE -> ReleaseDigests.storeMembers(writer, detail);
            case REBUILD -> {
                if (ReleaseDigests.noteRebuild(writer, target, detail)) {
                    discard(writer, indices, target, "");
                }
            }
            case CLEAR -> {
                if (!indices.maintained().containsKey(target)) {
                    clear(writer, kinds.batches().rows());
                }
            }
            case UPGRADE -> writer.set(PendingUpgrade.key(), null);
            case UPGRADE_FAILED -> PendingUpgrade.failed(writer, detail);
            case DROP -> drop(writer);
            case ERASE -> StoredRelations.erase(writer, target, kinds.batches().of(Relation.named(target)));
        }
        return writer.cells();
    }

    /** A build from before the first description has entries beyond its cursor, so it begins again. */
    private void describe(CellWriter writer, IndexStates indices) {
        boolean first = !StoredSchema.existsIn(writer.cells());
        Map<String, String> wanted = StoredSchema.parse(detail).indices();
        writer.set(StoredSchema.key(), detail);
        indices.maintained().forEach((id, relation) -> {
            if (!relation.equals(wanted.get(id)) || (first && indices.building().contains(id))) {
                discard(writer, indices, id, "");
            }
        });
        indices.problems().keySet().stream()
                .filter(id -> !wanted.containsKey(id))
                .forEach(id -> writer.set(Space.PROBLEM.key(id), null));
        wanted.forEach((id, name) -> {
            if (Relation.named(name).isEmptyIn(writer.cells())) {
                begin(writer, Relation.named(name), id);
            }
        });
    }

    private void adopt(CellWriter writer) {
        StoredSchema schema = Objects.requireNonNull(StoredSchema.read(writer.cells()));
        writer.set(
                StoredSchema.key(),
                schema.with(schema.history().adopting(detail.lines().toList())).text());
    }

    private static void begin(CellWriter writer, Relation relation, String id) {
        Catalog catalog = writer.catalog(relation);
        if (catalog.find(id) == null
                && !writer.cells().cell(Space.PROBLEM.key(id)).exists()) {
            Stored index = Stored.begun(id, relation, relation.isEmptyIn(writer.cells()));
            writer.store(
                    relation,
                    new Catalog(
                            writer.version(),
                            catalog.rows(),
                            Stream.concat(catalog.indices().stream(), Stream.of(index))
                                    .toList()));
        }
    }

    private void build(CellWriter writer, Relation relation, Batches batches) {
        Catalog catalog = writer.catalog(relation);
        Stored stored = Objects.requireNonNull(catalog.find(target));
        IndexSpec<?, ?> index = relation.indices().get(target);
        Stored next = stored.advanced(writer.cells(), relation, batches.of(relation), row -> {
            if (index == null) {
                writer.mark(target, Stale.OUTDATED);
                return;
            }
            try {
                writer.addEntries(index, row, index.sortKey(row.key(), row.value()));
            } catch (EntityRefused refused) {
                if (writer.cells().isDryRun()) {
                    throw refused;
                }
                writer.mark(target, Stale.MISMATCHED);
            }
        });
        writer.store(relation, catalog.with(stored, next));
        writer.set(Space.PROBLEM.key(target), null);
    }

    private static void discard(CellWriter writer, IndexStates indices, String id, String reason) {
        String name = indices.maintained().get(id);
        if (name != null) {
            Relation relation = Relation.named(name);
            Catalog catalog = writer.catalog(relation);
            List<Stored> others =
                    catalog.with(Objects.requireNonNull(catalog.find(id)), null).indices();
            writer.store(relation, new Catalog(writer.version(), catalog.rows(), others));
            markLeftovers(writer, id);
        }
        // An invalidation must not undo a rebuild that has overtaken it.
        if (name != null || reason.isEmpty()) {
            writer.set(Space.PROBLEM.key(id), reason.isEmpty() ? null : reason);
        }
    }

    /** Both entries of a row go together, which {@link CellWriter} relies on if a build begins before the end. */
    private void clear(CellWriter writer, int limit) {
        int[] left = {limit};
        Predicate<Cell> deleting = entry -> {
            writer.set(entry, null);
            byte[] twin = IndexSpec.ownEntryOf(entry.key());
            if (twin != null) {
                writer.set(twin, null);
            }
            return --left[0] > 0;
        };
        if (writer.cells().scanPrefix(Space.SHARED_INDEX.key(target), deleting) == null) {
            writer.cells().scanPrefix(Space.OWN_INDEX.key(target), deleting);
        }
        markLeftovers(writer, target);
    }

    private static void markLeftovers(CellWriter writer, String id) {
        boolean remain = Stream.of(Space.SHARED_INDEX, Space.OWN_INDEX)
                .anyMatch(space -> writer.cells().scanPrefix(space.key(id), any -> false) != null);
        writer.set(Space.STALE.key(id), remain ? Stale.OUTDATED.name() : null);
    }

    /** An empty table leaves no trace, so it does not block a rollback. A kind may still have timers. */
    private void drop(CellWriter writer) {
        StoredSchema schema = Objects.requireNonNull(StoredSchema.read(writer.cells()));
        Map<String, StoredSchema.Part> relations = new TreeMap<>(schema.relations());
        Set<String> dropped = new TreeSet<>(schema.dropped());
        relations.remove(target);
        if (StoredRelations.isKind(target) || StoredRelations.hasData(writer.cells(), target)) {
            dropped.add(target);
        }
        writer.set(StoredSchema.key(), schema.with(relations, dropped).text());
    }
}
