package io.murmuration.core.apply;

/**
 * Signals that this replica's outcomes differ from those of a majority of the voters, or from its own before a restart.
 * The replica stops, because it would return wrong results, and as leader it would return them to clients. The cause is
 * a changed or nondeterministic fold, or corrupt memory or disk on this node.
 */
public final class Diverged extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long index;

    /**
     * Creates the exception.
     *
     * @param index the index at which the divergence was detected
     * @param message the evidence and the remedy, in full sentences
     */
    Diverged(long index, String message) {
        super(message);
        this.index = index;
    }

    /** The index at which the divergence was detected. It began at or before this index. */
    public long index() {
        return index;
    }
}
