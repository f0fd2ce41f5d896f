package io.murmuration.actor.gateway;

import io.murmuration.NotAppliedException;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a read function gets in place of a table of entities, which may exceed the heap and changes below its reader.
 */
record UnreadableTable(String group, long size) implements Cells {
    /** Returns a state whose entities, if any, can be counted but not read. */
    @SuppressWarnings("unchecked") // only the table changes
    static <S> S in(S state, String group) {
        EntityState<?> entities = EntityState.in(state);
        return entities == null
                ? state
                : (S) EntityState.rewrapped(
                        Objects.requireNonNull(state), entities.with(new UnreadableTable(group, entities.size())));
    }

    static NotAppliedException.Unsupported refusal(String group) {
        return new NotAppliedException.Unsupported("Group " + group + " holds entities, so its state cannot be read as"
                + " a whole. Use a query that is registered with answering or paging.");
    }

    @Override
    public Slot slot(String key) {
        throw refusal(group);
    }

    @Override
    public void scan(String from, Visitor visitor) {
        throw refusal(group);
    }

    @Override
    public Cell cell(byte[] key) {
        throw refusal(group);
    }

    @Override
    public Cells with(Cell cell, @Nullable Object value, long index) {
        throw refusal(group);
    }

    @Override
    public @Nullable Cell scan(byte[] from, byte[] until, boolean descending, Predicate<Cell> continues) {
        throw refusal(group);
    }
}
