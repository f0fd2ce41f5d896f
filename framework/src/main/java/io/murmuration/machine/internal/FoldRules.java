package io.murmuration.machine.internal;

import io.murmuration.machine.spi.EntityTable;

/**
 * What a group's feature level lets the folds of entities do. Replay depends on it.
 *
 * @param indexesEntities whether entities have indices. The activation of that rule builds them
 * @param usesRows false in the fold of an activation, which has no dry run to enforce the limits of rows
 * @param keepsWork whether the rules of feature level 7 apply
 */
public record FoldRules(boolean indexesEntities, boolean usesRows, boolean keepsWork) {
    /** The rules of the highest level. */
    public static final FoldRules LATEST = new FoldRules(true, true, true);

    /** The rules for a fold that has received a table. */
    @SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
    public static FoldRules of(EntityTable table) {
        return table instanceof Cells cells ? cells.rules() : LATEST;
    }

    /** The same rules for the fold of an activation. */
    public FoldRules withoutRows() {
        return new FoldRules(indexesEntities, false, keepsWork);
    }
}
