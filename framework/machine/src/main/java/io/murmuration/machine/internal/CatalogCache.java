package io.murmuration.machine.internal;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The stored indices of each relation, between two {@link SchemaChange}s. No fold alters them in a state with a
 * description, so a fold that is discarded leaves nothing wrong here. Thread-safe.
 */
public final class CatalogCache {
    private final Map<String, List<Catalog.Stored>> indices = new ConcurrentHashMap<>();

    CatalogCache() {}

    List<Catalog.Stored> indicesOf(Relation relation, CellWriter writer) {
        List<Catalog.Stored> known = indices.get(relation.name());
        if (known == null) {
            known = writer.catalog(relation).indices();
            if (writer.isDescribed()) {
                indices.put(relation.name(), known);
            }
        }
        return known;
    }

    /** Whether a fold has found the description. */
    boolean isDescribed() {
        return !indices.isEmpty();
    }
}
