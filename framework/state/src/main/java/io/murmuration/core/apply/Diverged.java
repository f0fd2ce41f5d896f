package io.murmuration.core.apply;

import io.murmuration.core.model.text.Remedy;

/**
 * Signals that this replica's outcomes differ from those of a majority of the voters, or from its own before a restart.
 * The replica stops, because it would return wrong results, and as leader it would return them to clients. The cause is
 * a changed or nondeterministic fold, or corrupt memory or disk on this node.
 */
public final class Diverged extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long index;
    private boolean inReplay;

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

    /** Creates the exception for results that differ from this replica's own before a restart. */
    static Diverged ofReplay(long index, String message) {
        Diverged changed = new Diverged(index, message);
        changed.inReplay = true;
        return changed;
    }

    /** Creates the exception for an entry that has another command to apply here than it had on the leader. */
    public static Diverged aboutCommand(String group, long index) {
        return new Diverged(
                index,
                "This replica of group " + group + " has diverged from the leader of entry " + index
                        + ": they disagree about its session, idempotency key, timer or effect."
                        + " Check this node's memory and disk, and run "
                        + Remedy.command("reseed", group) + " to copy another member's state.");
    }

    /** Whether a replay has changed, as opposed to the other voters having other results. */
    public boolean inReplay() {
        return inReplay;
    }

    /** The index at which the divergence was detected. It began at or before this index. */
    public long index() {
        return index;
    }
}
