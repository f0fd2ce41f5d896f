package io.murmuration.machine;

import io.murmuration.machine.internal.TableSpec;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A table of rows, of which each entity of one kind has its own part. Declare it with {@link EntityBuilder#table}, and
 * use it through {@link Rows}. Rows are ordered by their keys, like {@linkplain KeyRange entities}. Immutable, and not
 * for applications to implement.
 *
 * <pre>{@code
 * Table<Order> orders = Table.of("orders", Order.class);
 * Index<Order, Status> byStatus = orders.index("status", Order::status);
 * }</pre>
 *
 * @param <T> the type of a row
 */
public interface Table<T> {
    /**
     * {@return a table}
     *
     * @param name 1 to 64 letters, digits, hyphens and underscores; it is stored, and unique within its machine
     * @param type a class without type parameters, or a sealed interface
     * @param <T> the type of a row
     */
    static <T> Table<T> of(String name, Class<T> type) {
        return new TableSpec<>(name, type, name);
    }

    /**
     * {@return this table after a rename} Its rows and indices stay under the name that it had first, so nothing is
     * copied, and a rollback keeps working. Use the returned object everywhere.
     *
     * @param storedName its first name, also after further renames
     */
    Table<T> formerly(String storedName);

    /**
     * {@return an index of this table, to be declared with {@link EntityBuilder#index}}
     *
     * @param name 1 to 64 letters, digits, hyphens and underscores; it is stored
     * @param value a pure function that returns one of the types that {@link Index} lists
     * @param <V> the type of the indexed value
     */
    <V> Index<T, V> index(String name, Function<? super T, ? extends @Nullable V> value);

    /** {@return all rows; across entities, they are ordered by entity first} */
    RowRange<T> all();

    /**
     * {@return the rows of one entity whose keys are between two bounds}
     *
     * @param from the lowest key
     * @param until the first key after the range
     */
    RowRange<T> between(String from, String until);

    /**
     * {@return the rows of one entity whose keys start with a text}
     *
     * @param prefix the text, which may be empty
     */
    RowRange<T> withPrefix(String prefix);
}
