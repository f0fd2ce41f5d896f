package io.murmuration.machine.internal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * An index that is being built.
 *
 * @param index its id
 * @param done the rows that the build has passed
 * @param total an estimate of all rows
 */
public record IndexProgress(String index, long done, long total) {
    /** The indices that are being built in any state. It reads one cell for each table that has indices. */
    public static List<IndexProgress> of(Object state) {
        EntityState<?> entities = EntityState.in(state);
        if (entities == null) {
            return List.of();
        }
        List<IndexProgress> all = new ArrayList<>();
        for (Relation relation : Kinds.of(entities.schema()).indexed()) {
            Cells cells = (Cells) entities.table();
            Catalog catalog = Catalog.read(cells, relation);
            catalog.indices().stream()
                    .filter(each -> each.phase() == Catalog.Phase.BUILDING)
                    .forEach(each -> all.add(catalog.progressOf(each, relation, cells)));
        }
        return Collections.unmodifiableList(all);
    }

    /** Describes it to people. */
    public String sentence() {
        return String.format(Locale.ROOT, "The index %s is being built (%,d of about %,d rows).", index, done, total);
    }
}
