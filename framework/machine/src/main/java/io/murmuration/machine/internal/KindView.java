package io.murmuration.machine.internal;

import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Page;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.Rows;
import java.util.Optional;

/**
 * Reads the entities of one kind.
 *
 * @param state the entities of all kinds
 * @param own the kind
 */
@SuppressWarnings("unchecked") // the folds return this type
public record KindView<E>(EntityState<?> state, Kind own) implements Entities<E> {
    /** The view of a kind by its name. */
    public static <E> KindView<E> of(EntityState<?> state, String kind) {
        return new KindView<>(state, Kinds.of(state.schema()).named(kind));
    }

    /** Answers a query of one entity. */
    public <Q, R> R answer(String key, Q query, Rows.Reader<E, Q, R> reader) {
        EntityRows rows = rowsOf(key);
        try {
            return reader.apply(find(key).orElseGet(() -> (E) state.table().copyOf(own.initial())), rows, query);
        } finally {
            rows.requireIntact();
        }
    }

    @Override
    public long size() {
        long[] count = {0};
        ((Cells) state.table()).scan(own.entities.from(), own.entities.until(), false, any -> ++count[0] > 0);
        return count[0];
    }

    @Override
    public Optional<E> find(String key) {
        return Keys.isValid(key)
                ? Optional.ofNullable((E) own.slot(state.table(), key).entity())
                : Optional.empty();
    }

    @Override
    public Page<E> page(KeyRange range) {
        return PageSource.ofKind(own.name()).page(state, range);
    }

    @Override
    public <K> Entities<K> kind(String name, Class<K> type) {
        return state.kind(name, type);
    }

    @Override
    public EntityRows rowsOf(String key) {
        return new EntityRows(state, own, key, null, null);
    }

    @Override
    public <T> RowPage<T> rows(RowRange<T> range) {
        return state.rows(range);
    }
}
