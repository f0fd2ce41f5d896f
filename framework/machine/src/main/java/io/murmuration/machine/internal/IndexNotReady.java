package io.murmuration.machine.internal;

/** The cause of a refusal that ends when an index is built, rows are swept, or all members declare a table or kind. */
public final class IndexNotReady extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final String awaited;
    private final String relation;

    private IndexNotReady(String awaited, String message) {
        this(awaited, "", message);
    }

    private IndexNotReady(String awaited, String relation, String message) {
        super(message);
        this.relation = relation;
        this.awaited = awaited;
    }

    static RuntimeException refusal(String index, String problem) {
        String message = problem + " " + Refusals.INDEX_NOT_READY;
        return Refusals.of(message, new IndexNotReady("the index " + index, message));
    }

    static RuntimeException unswept() {
        return Refusals.of(
                Refusals.ROWS_NOT_SWEPT, new IndexNotReady("the removal of deleted rows", Refusals.ROWS_NOT_SWEPT));
    }

    /** Refuses a fold that uses a table or kind. */
    public static RuntimeException undeclaredOn(String members, String relation) {
        String label = StoredRelations.label(relation);
        String message = "The " + label + " is not declared on " + members + ". " + Refusals.NOT_ON_ALL_MEMBERS;
        return Refusals.of(message, new IndexNotReady("the " + label, relation, message));
    }

    /** The table or kind that a member lacks, or empty. */
    public String relation() {
        return relation;
    }

    /** What a timer waits for. */
    public String awaited() {
        return awaited;
    }
}
