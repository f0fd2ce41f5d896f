package io.murmuration.machine.internal;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An immutable table of entities. Its keys are {@linkplain io.murmuration.machine.Keys#isValid valid}. */
public interface EntityTable {
    /** {@return how many entities exist} */
    long size();

    /**
     * {@return the place of a key, which is looked up once}
     *
     * @param key the key
     */
    Slot slot(String key);

    /**
     * Visits entities in the order of their keys.
     *
     * @param from the lowest key to visit; any valid Unicode
     * @param visitor receives them
     */
    void scan(String from, Visitor visitor);

    /**
     * {@return the initial entity for one fold or query, which may modify it}
     *
     * @param initial the machine's initial entity
     */
    default Object copyOf(Object initial) {
        return initial;
    }

    /**
     * {@return whether a fold has left an entity that does not exist as it was}
     *
     * @param initial the machine's initial entity
     * @param entity what the fold has returned
     */
    default boolean isUnchanged(Object initial, Object entity) {
        return entity.equals(initial);
    }

    /** One key of a table. */
    interface Slot {
        /** {@return the entity, or null if it does not exist} */
        @Nullable
        Object entity();

        /**
         * {@return a table in which the key has another entity}
         *
         * @param entity the entity, or null for none
         * @param index the log index of the command
         */
        EntityTable with(@Nullable Object entity, long index);
    }

    /** Receives the entities of a scan. */
    @FunctionalInterface
    interface Visitor {
        /**
         * {@return whether to continue}
         *
         * @param key the key
         * @param entity decodes the entity
         * @param bytes its stored size, or 0 if it is not encoded
         */
        boolean visit(String key, Supplier<Object> entity, int bytes);
    }
}
