package io.murmuration.testkit.sim.model;

import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.FoldRules;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A model's entities under the rules that a replica gives to a fold or a query. */
public record RuledCells(Cells cells, FoldRules rules) implements Cells {
    public static Object of(Object state, FoldRules rules) {
        return States.with(state, new RuledCells(States.cells(state), rules));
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
        return new RuledCells(cells.with(cell, value, index), rules);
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
