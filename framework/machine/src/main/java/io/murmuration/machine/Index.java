package io.murmuration.machine;

import io.murmuration.machine.internal.IndexSpec;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Orders rows or entities by the value of a function, and then by their keys. It changes in the same step as they do.
 * Declare it with {@link EntityBuilder#index}. Immutable, and not for applications to implement.
 *
 * <p>A value is a string, a number, a boolean, a UUID, an enum constant, or a time, date or duration of
 * {@code java.time}. Numbers and times sort as such, and enum constants by name. A {@code List} of values sorts by one
 * element after the other. Null and an empty {@code Optional} leave the row out of the index. A value may take 1,024
 * bytes.
 *
 * <p>If the function changes its result for a stored row, reads of the index fail until an operator rebuilds it. To
 * avoid that, add an index with another name, and remove this one later.
 *
 * @param <T> the type of a row or entity
 * @param <V> the type of the indexed value
 */
public interface Index<T, V> {
    /**
     * {@return an index of the entities of the builder that declares it} For rows, use {@link Table#index}.
     *
     * @param name 1 to 64 letters, digits, hyphens and underscores; it is stored, and unique within its machine
     * @param type the type of the entities
     * @param value a pure function
     * @param <E> the type of an entity
     * @param <V> the type of the indexed value
     */
    static <E, V> Index<E, V> of(String name, Class<E> type, Function<? super E, ? extends @Nullable V> value) {
        return new IndexSpec<>("", name, type, value, 0, Integer.MAX_VALUE);
    }

    /**
     * {@return this index from a machine version on} A new index does not need that. A group builds it in the
     * background once it has activated the version, and refuses to read it until it is complete.
     *
     * @param version a new {@linkplain EntityBuilder#version(int) machine version}
     */
    Index<T, V> addedIn(int version);

    /**
     * {@return this index, to be deleted in the background} Keep it declared until every member has a snapshot from
     * after that, as replay needs it for earlier versions.
     *
     * @param version a new {@linkplain EntityBuilder#version(int) machine version}
     */
    Index<T, V> removedIn(int version);

    /**
     * {@return this index, ordered by {@linkplain EntityBuilder#partitionedAt partition} before value} Read it with
     * {@link RowRange#in}. It is another index than the one without this call, so a running service builds it again.
     */
    Index<T, V> perPartition();

    /** {@return all rows that have a value} */
    RowRange<T> all();

    /**
     * {@return the rows with a value}
     *
     * @param value the value; a list also matches the longer lists that start with it
     */
    RowRange<T> is(V value);

    /**
     * {@return the rows whose values are between two bounds}
     *
     * @param from the lowest value
     * @param until the first value after the range
     */
    RowRange<T> between(V from, V until);

    /**
     * {@return the rows from a value on}
     *
     * @param from the lowest value
     */
    RowRange<T> atLeast(V from);

    /**
     * {@return the rows before a value}
     *
     * @param until the first value after the range
     */
    RowRange<T> below(V until);
}
