package io.murmuration.machine.internal;

import io.murmuration.machine.Entities;
import io.murmuration.machine.Rows;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The function of a query that reads one entity, in parts, so that another entity can call it.
 *
 * @param kind the entity's kind
 * @param key names the entity
 * @param reader computes the reply
 */
public record KeyedQuery<E, Q, R>(String kind, Function<? super Q, String> key, Rows.Reader<E, Q, R> reader)
        implements BiFunction<Entities<E>, Q, R> {
    @Override
    public R apply(Entities<E> state, Q query) {
        return KindView.<E>of((EntityState<?>) state, kind).answer(keyOf(query), query, reader);
    }

    String keyOf(Q query) {
        return Objects.requireNonNull(key.apply(query), "Its key is null.");
    }
}
