package io.murmuration.machine.internal;

/** The cause of a refusal that ends when an index has been built. */
public final class IndexNotReady extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final String index;

    private IndexNotReady(String index, String message) {
        super(message);
        this.index = index;
    }

    static RuntimeException refusal(String index, String problem) {
        String message = problem + " " + Refusals.INDEX_NOT_READY;
        return Refusals.of(message, new IndexNotReady(index, message));
    }

    static RuntimeException onThisReplica(String index) {
        String message = "The command has read the index " + index + ", which this release lacks or has changed."
                + " Start the previous release, stop reading that index in folds, take a snapshot on every member,"
                + " and then deploy this one.";
        return Refusals.of(message, new IndexNotReady(index, message));
    }

    /** The id of the index. */
    public String index() {
        return index;
    }
}
