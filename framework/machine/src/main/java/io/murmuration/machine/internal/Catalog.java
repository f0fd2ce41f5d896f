package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a {@link Relation}'s indices. It decides which of them a fold updates, so members agree on that
 * while their releases differ. Its text is the version and the count, and then id, phase, count and cursor of each
 * index, separated by spaces.
 *
 * @param version the machine version in which it was created, or its set of indices last changed
 * @param rows how many rows a table has, including those of deleted entities that are still stored
 */
record Catalog(int version, long rows, List<Stored> indices) {
    static final Catalog NONE = new Catalog(-1, 0, List.of());

    enum Phase {
        BUILDING,
        COMPLETE,
        DROPPING
    }

    /** An index. While it is built, {@code cursor} is the key before which that continues, in hexadecimal. */
    record Stored(String id, Phase phase, long done, String cursor) {
        Stored(String id, Phase phase) {
            this(id, phase, 0, "");
        }

        static Stored begun(String id, Relation relation, boolean empty) {
            return empty
                    ? new Stored(id, Phase.COMPLETE)
                    : new Stored(id, Phase.BUILDING, 0, HexFormat.of().formatHex(relation.until()));
        }

        byte[] position() {
            return HexFormat.of().parseHex(cursor);
        }

        /** Whether the build has still to reach a row. */
        boolean awaits(byte[] key) {
            return phase == Phase.BUILDING && Arrays.compareUnsigned(key, position()) < 0;
        }

        /** Passes on the next rows of a build. It descends, so that rows with rising keys cannot outrun it. */
        Stored advanced(Cells cells, Relation relation, int limit, Consumer<Cell> indexing) {
            int[] left = {limit};
            Cell next = cells.scan(relation.from(), position(), true, row -> {
                if (left[0]-- == 0) {
                    return false;
                }
                indexing.accept(row);
                return true;
            });
            return next == null
                    ? new Stored(id, Phase.COMPLETE)
                    : new Stored(
                            id, Phase.BUILDING, done + limit, HexFormat.of().formatHex(CellKeys.after(next.key())));
        }
    }

    static Catalog read(Cells cells, Relation relation) {
        Cell cell = cells.cell(Space.CATALOG.key(relation.name()));
        return cell.exists() ? parse((String) cell.value()) : NONE;
    }

    static Catalog parse(String text) {
        String[] words = text.split(" ", -1);
        List<Stored> indices = new ArrayList<>();
        for (int at = 2; at < words.length; at += 4) {
            indices.add(
                    new Stored(words[at], Phase.valueOf(words[at + 1]), Long.parseLong(words[at + 2]), words[at + 3]));
        }
        return new Catalog(Integer.parseInt(words[0]), Long.parseLong(words[1]), indices);
    }

    String text() {
        StringBuilder text = new StringBuilder().append(version).append(' ').append(rows);
        indices.forEach(each -> text.append(' ')
                .append(each.id())
                .append(' ')
                .append(each.phase())
                .append(' ')
                .append(each.done())
                .append(' ')
                .append(each.cursor()));
        return text.toString();
    }

    boolean exists() {
        return version >= 0;
    }

    Catalog plusRows(int added) {
        return new Catalog(version, rows + added, indices);
    }

    @Nullable
    Stored find(String id) {
        return indices.stream().filter(each -> each.id().equals(id)).findFirst().orElse(null);
    }

    /** Replaces an index, or removes it if {@code next} is null. */
    Catalog with(Stored index, @Nullable Stored next) {
        return new Catalog(
                version,
                rows,
                indices.stream()
                        .flatMap(each -> Stream.ofNullable(each.equals(index) ? next : each))
                        .toList());
    }

    /** Begins to build and to drop what a later version declares. */
    Catalog at(int active, Relation relation, boolean empty) {
        if (active <= version) {
            return this;
        }
        List<Stored> next = new ArrayList<>();
        for (Stored each : indices) {
            IndexSpec<?, ?> declared = relation.indices().get(each.id());
            next.add(declared != null && declared.existsIn(active) ? each : new Stored(each.id(), Phase.DROPPING));
        }
        for (IndexSpec<?, ?> declared : relation.indices().values()) {
            if (declared.existsIn(active) && find(declared.id) == null) {
                next.add(Stored.begun(declared.id, relation, empty));
            }
        }
        return new Catalog(active, rows, next);
    }

    IndexProgress progressOf(Stored index, Relation relation, Cells cells) {
        return new IndexProgress(
                index.id(), index.done(), Math.max(index.done() + 1, relation.isTable() ? rows : cells.size()));
    }

    boolean isComplete(String id, Relation relation, Cells cells) {
        Stored stored = find(id);
        return stored == null ? relation.isEmptyIn(cells) : stored.phase() == Phase.COMPLETE;
    }

    /** Refuses a query or a dry run. A committed fold must not depend on when a check has ended. */
    static void requireTrusted(Cells cells, String id) {
        if (cells.rules().mismatched().contains(id)) {
            throw mismatch(cells, id);
        }
    }

    static RuntimeException mismatch(Cells cells, String id) {
        return StoredSchema.existsIn(cells)
                ? IndexNotReady.refusal(
                        id, "The index " + id + " is not built correctly. " + IndexSpec.mismatch(id, true))
                : Refusals.of(IndexSpec.mismatch(id, false));
    }

    /** Returns a declared index, or refuses the read if it may lack entries. */
    static IndexSpec<?, ?> requireComplete(Cells cells, Relation relation, String id) {
        IndexSpec<?, ?> index = relation.index(id);
        Catalog catalog = read(cells, relation);
        Stored stored = catalog.find(id);
        if (catalog.isComplete(id, relation, cells)) {
            if (cells.cell(Space.STALE.key(id)).exists()) {
                throw IndexNotReady.refusal(
                        id, "The index " + id + " is not built on this replica, whose entries do not match its rows.");
            }
            return index;
        }
        Cell problem = cells.cell(Space.PROBLEM.key(id));
        if (problem.exists()) {
            throw IndexNotReady.refusal(id, (String) problem.value());
        }
        if (stored != null && stored.phase() == Phase.BUILDING) {
            throw IndexNotReady.refusal(
                    id, catalog.progressOf(stored, relation, cells).sentence());
        }
        if (StoredSchema.existsIn(cells) && index.removed > catalog.version()) {
            throw IndexNotReady.refusal(
                    id,
                    "The index " + id + " is not built. That begins once all members declare it"
                            + (index.added == 0 ? "." : ", and machine version " + index.added + " is active."));
        }
        if (stored != null || index.removed <= catalog.version()) {
            throw Refusals.of("The index " + id + " has been removed. Use another.");
        }
        if (index.added > Math.max(0, catalog.version())) {
            throw IndexNotReady.refusal(
                    id,
                    "The index " + id + " is not built. That begins when the group activates machine version "
                            + index.added + ". If that version was active before, add the index in"
                            + " a higher one.");
        }
        throw Refusals.of("The index " + id + " is not built. Its rows are older than it, so declare it with addedIn"
                + " and a new machine version.");
    }
}
