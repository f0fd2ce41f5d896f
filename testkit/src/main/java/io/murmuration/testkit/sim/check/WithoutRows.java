package io.murmuration.testkit.sim.check;

import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.spi.EntityState;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A model's entities as the fold of an activation sees them. */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
record WithoutRows(Cells cells) implements Cells {
    static Object of(Object state) {
        EntityState<?> entities = Objects.requireNonNull(EntityState.in(state));
        return EntityState.rewrapped(state, entities.with(new WithoutRows((Cells) entities.table())));
    }

    @Override
    public FoldRules rules() {
        return cells.rules().withoutRows();
    }

    @Override
    public long size() {
        return cells.size();
    }

    @Override
    public Slot slot(String key) {
        return cells.slot(key);
    }

    @Override
    public Cell cell(byte[] key) {
        return cells.cell(key);
    }

    @Override
    public Cells with(Cell cell, @Nullable Object value, long index) {
        return cells.with(cell, value, index);
    }

    @Override
    public void scan(String from, Visitor visitor) {
        cells.scan(from, visitor);
    }

    @Override
    public @Nullable Cell scan(byte[] from, byte[] until, boolean descending, Predicate<Cell> continues) {
        return cells.scan(from, until, descending, continues);
    }
}
