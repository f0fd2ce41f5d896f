package io.murmuration.machine;

import java.util.List;
import java.util.Optional;

/**
 * Consecutive rows of a {@link RowRange}. In a fold, only the last page has fewer rows than its limit. In a query, a
 * page also ends after 64 KiB, or among many rows of deleted entities, so only {@code next} tells whether more follow.
 *
 * @param entries the rows, in the order of the range
 * @param next the position at which the next page begins, which needs no escaping in a URL; empty if the range ends
 *     here
 * @param <T> the type of a row
 */
public record RowPage<T>(List<Entry<T>> entries, Optional<String> next) {
    /** Copies the list. */
    public RowPage {
        entries = List.copyOf(entries);
    }

    /** {@return the rows without their keys} */
    public List<T> values() {
        return entries.stream().map(Entry::value).toList();
    }

    /**
     * A row with its keys.
     *
     * @param entity the key of its entity
     * @param key the key of the row; in an index of entities, that of the entity again
     * @param value the row
     * @param <T> the type of the row
     */
    public record Entry<T>(String entity, String key, T value) {}
}
