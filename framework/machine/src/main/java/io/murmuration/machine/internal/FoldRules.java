package io.murmuration.machine.internal;

import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * What a group's feature level lets the folds of entities do. Replay depends on it.
 *
 * @param indexesEntities whether entities have indices. The activation of that rule builds them
 * @param usesRows false in the fold of an activation, which has no dry run to enforce the limits of rows
 * @param keepsWork whether the rules of feature level 7 apply
 * @param mismatched the indices in which this replica has found a difference, which only queries and dry runs heed
 * @param catalogs null unless the state belongs to a replica, which replaces its rules after each {@link SchemaChange}
 * @param refusal the reason with which a request must be refused instead of folded, or null
 * @param unattended whether nobody would learn of a rejection, so that a {@linkplain HandledRejections handled} one
 *     must fail the fold. Only a dry run has this rule
 */
public record FoldRules(
        boolean indexesEntities,
        boolean usesRows,
        boolean keepsWork,
        Set<String> mismatched,
        @Nullable CatalogCache catalogs,
        @Nullable String refusal,
        boolean unattended) {
    /** The rules of the highest level. */
    public static final FoldRules LATEST = new FoldRules(true, true, true);

    /** The rules of a level, for a state that belongs to no replica. */
    public FoldRules(boolean indexesEntities, boolean usesRows, boolean keepsWork) {
        this(indexesEntities, usesRows, keepsWork, Set.of(), null, null, false);
    }

    /** The same rules on a replica. */
    public FoldRules onReplica(Set<String> found) {
        return new FoldRules(
                indexesEntities,
                usesRows,
                keepsWork,
                new ConcurrentSkipListSet<>(found),
                keepsWork ? new CatalogCache() : null,
                null,
                false);
    }

    /** A read has met a difference, on any thread. On a replica, later ones are refused. */
    void distrust(String index) {
        if (mismatched instanceof ConcurrentSkipListSet<?>) {
            mismatched.add(index);
        }
    }

    /** The rules for a fold that has received a table. */
    public static FoldRules of(EntityTable table) {
        return table instanceof Cells cells ? cells.rules() : LATEST;
    }

    /** The same rules for the fold of an activation. */
    public FoldRules withoutRows() {
        return new FoldRules(indexesEntities, false, keepsWork, mismatched, catalogs, refusal, unattended);
    }

    /** The same rules with a refusal, if there is one. */
    public FoldRules refusing(@Nullable String why) {
        return why == null
                ? this
                : new FoldRules(indexesEntities, usesRows, keepsWork, mismatched, catalogs, why, false);
    }

    /** The same rules for the dry run of a command whose result nobody receives. */
    public FoldRules withoutReceiver() {
        return new FoldRules(indexesEntities, usesRows, keepsWork, mismatched, catalogs, refusal, true);
    }
}
