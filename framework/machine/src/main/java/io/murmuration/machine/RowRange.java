package io.murmuration.machine;

import java.util.Optional;

/**
 * Selects rows of a {@link Table} or an {@link Index}, by default in ascending order and in pages of 100. An invalid
 * bound, limit or position refuses the query or command that uses it. Immutable, and not for applications to implement.
 *
 * @param <T> the type of a row
 */
public interface RowRange<T> {
    /** {@return this range from its last row to its first} */
    RowRange<T> descending();

    /**
     * {@return this range across the entities of one partition} A sharded service reads it from one shard. A fold, or a
     * query of one entity, may name only its own partition. The range must be of an index that is
     * {@link Index#perPartition}, or be {@link Table#all}.
     *
     * @param partition the part of the keys before the {@linkplain EntityBuilder#partitionedAt separator}
     */
    RowRange<T> in(String partition);

    /**
     * {@return this range with another page size}
     *
     * @param rows the most rows in one page, from 1; a limit above {@link KeyRange#LIMIT_MAX} becomes that
     */
    RowRange<T> limitedTo(int rows);

    /**
     * {@return the rest of this range}
     *
     * @param next the {@link RowPage#next} of the previous page of the same range, or empty for the first page
     */
    RowRange<T> continuingAt(Optional<String> next);
}
