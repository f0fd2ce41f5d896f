package io.murmuration.machine.internal;

import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.StateMachine;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The function of a query that reads a page, in parts, so that a sharded service can merge pages between them.
 *
 * @param source selects the kind, table or index
 * @param range selects the positions in it
 * @param answer computes the reply
 * @param counter if not null, the range is counted instead, and this computes the reply
 */
public record PageQuery<S, E, Q, R>(
        Function<? super Q, PageSource> source,
        Function<? super Q, KeyRange> range,
        BiFunction<Page<E>, Q, R> answer,
        @Nullable BiFunction<RowCount, Q, R> counter)
        implements BiFunction<S, Q, R> {
    /** The stored size of a page's entities. A larger entity has a page to itself. */
    public static final int BYTES_MAX = 64 << 10;

    /** The function of a query that reads a page. */
    public PageQuery(
            Function<? super Q, PageSource> source,
            Function<? super Q, KeyRange> range,
            BiFunction<Page<E>, Q, R> answer) {
        this(source, range, answer, null);
    }

    /** Implemented by {@link StateMachine#spi}. */
    public interface Source {
        /** The function that answers a query, or null. */
        @Nullable
        Object functionOf(Class<?> query);
    }

    /** The parts of a query's function, or null if the query reads no page. */
    @SuppressWarnings("unchecked") // the builder has checked the types
    public static <R> @Nullable PageQuery<?, Object, Query<R>, R> of(StateMachine<?> machine, Query<R> query) {
        Class<?> type = query instanceof Enum<?> constant ? constant.getDeclaringClass() : query.getClass();
        return ((Source) machine.spi()).functionOf(type) instanceof PageQuery<?, ?, ?, ?> parts
                ? (PageQuery<?, Object, Query<R>, R>) parts
                : null;
    }

    /** Whether the queries of this class read a page. */
    public static boolean readsPage(StateMachine<?> machine, Class<?> query) {
        return ((Source) machine.spi()).functionOf(query) instanceof PageQuery<?, ?, ?, ?>;
    }

    /** Whether a page with this many entities must end before one that would bring it to this size. */
    public static boolean isFull(int entities, long bytesWithNext, int limit) {
        return entities == limit || (bytesWithNext > BYTES_MAX && entities > 0);
    }

    @Override
    public R apply(S state, Q query) {
        if (counter != null) {
            EntityState<?> entities = (EntityState<?>) Objects.requireNonNull(state);
            return counter.apply(source.apply(query).count(entities, range.apply(query)), query);
        }
        return answer.apply(page(state, query), query);
    }

    /** Reads the page of a query from the state of the machine with this function. */
    @SuppressWarnings("unchecked")
    public Page<E> page(@Nullable Object state, Q query) {
        return state instanceof EntityState<?> entities
                ? source.apply(query).page(entities, range.apply(query))
                : ((Entities<E>) Objects.requireNonNull(state)).page(range.apply(query));
    }

    /** The function of a query that counts rows. */
    public static <S, Q, R> PageQuery<S, Object, Q, R> ofCount(
            Function<? super Q, ? extends RowRange<?>> range, BiFunction<RowCount, Q, R> answer) {
        return new PageQuery<S, Object, Q, R>(
                query -> RangeSpec.of(range.apply(query)).source(),
                query -> RangeSpec.of(range.apply(query)).checkedPositions(null),
                (page, query) -> {
                    throw new IllegalStateException("A count reads no page.");
                },
                answer);
    }

    /** The function of a query that reads rows. */
    public static <S, T, Q, R> PageQuery<S, T, Q, R> ofRows(
            Function<? super Q, RowRange<T>> range, BiFunction<RowPage<T>, Q, R> answer) {
        Function<Q, RangeSpec<T>> spec = query -> RangeSpec.of(range.apply(query));
        return new PageQuery<S, T, Q, R>(
                spec.andThen(RangeSpec::source),
                spec.andThen(rows -> rows.checkedPositions(null)),
                (page, query) -> answer.apply(spec.apply(query).answerOf(page, null), query));
    }
}
