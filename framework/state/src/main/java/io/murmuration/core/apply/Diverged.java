package io.murmuration.core.apply;

import io.murmuration.core.model.text.Remedy;

/**
 * Signals that this replica's outcomes or state differ from its group's, or from its own before a restart. The replica
 * stops, because it would return wrong results, and as leader it would return them to clients. The cause is a changed
 * or nondeterministic fold, or corrupt memory or disk on this node.
 */
public final class Diverged extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private long index;
    private boolean inReplay;
    private boolean lasting;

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

    /** Creates the exception for a hash that differs from that of the members who continue. */
    static Diverged fromMembers(String group, long index, String evidence) {
        Diverged diverged = new Diverged(
                index,
                evidence + " Check the folds for clocks, randomness, the iteration order of hash collections and"
                        + " changes without a machine version, and deploy the fix. If they are correct, check this"
                        + " node's memory and disk. Then call admin().reseed() on this replica, or run "
                        + Remedy.command("reseed", group)
                        + " with this node's URL, to copy the state of a member that still runs.");
        diverged.lasting = true;
        return diverged;
    }

    /** Creates the exception for a replica whose journal records such a difference. */
    public static Diverged beforeRestart(String group, long index) {
        return fromMembers(
                group,
                index,
                "This replica of group " + group + " has diverged from other members at or before index " + index
                        + ", and has not been reseeded since.");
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

    /** Whether a restart would not find the divergence by itself, so that the journal must record it. */
    public boolean isLasting() {
        return lasting;
    }

    /** The replica has applied further entries while it waited for the others' hashes, and may have saved them. */
    public void extendTo(long applied) {
        index = lasting ? Math.max(index, applied) : index;
    }

    /** The index at which the divergence was detected. It began at or before this index. */
    public long index() {
        return index;
    }
}
