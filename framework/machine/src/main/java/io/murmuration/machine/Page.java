package io.murmuration.machine;

import java.util.List;
import java.util.Optional;

/**
 * Consecutive entities of a {@link KeyRange}, all read at one log index of their group or shard. A page ends early
 * after 64 KiB of encoded entities, so that it fits into a message. Only {@code next} tells whether more follow.
 *
 * @param entries the entities, in the order of their keys
 * @param next the key at which the next page begins, or empty if the range ends here
 * @param <E> the type of an entity
 */
public record Page<E>(List<Entry<E>> entries, Optional<String> next) {
    /** Copies the list. */
    public Page {
        entries = List.copyOf(entries);
    }

    /**
     * An entity with its key.
     *
     * @param key the key
     * @param entity the entity
     * @param <E> the type of the entity
     */
    public record Entry<E>(String key, E entity) {}
}
