package io.murmuration.core.log;

import io.murmuration.core.model.EntryId;

/**
 * Finds where two logs diverge (§5.3): "When rejecting an AppendEntries request, the follower can include the term of
 * the conflicting entry and the first index it stores for that term." It takes at most two messages for each term in
 * which the logs differ, regardless of the number of entries.
 */
final class ConflictHint {
    private ConflictHint() {}

    /**
     * Computes the follower's hint.
     *
     * @param tail the follower's log, which does not contain {@code previous}
     * @param commit its commit index; the logs are equal up to there, so no hint is lower
     * @param previous the previous entry of the rejected message
     * @return the last entry if the log is too short, else the conflicting term and its first index
     */
    static EntryId hint(LogTail tail, long commit, EntryId previous) {
        if (previous.index() > tail.lastIndex()) {
            return tail.last();
        }
        EntryId first = tail.firstOfTermAt(previous.index());
        return first.index() >= commit ? first : tail.id(commit);
    }

    /**
     * Computes the next index for the leader to probe. Logs that share an entry of a term also share that term's first
     * entry. The leader therefore probes its last entry of the hinted term, or skips the whole term if it has none.
     *
     * @param rejected the index that the follower did not have
     * @return an index below {@code rejected}, at least the leader's base
     */
    static long previous(LogTail tail, long rejected, EntryId hint) {
        long base = tail.base().index();
        if (rejected <= base) {
            return base;
        }
        long end = Math.max(base, hint.index());
        if (end < rejected && tail.term(end) == hint.term() && tail.term(rejected) == hint.term()) {
            // No conflict at the rejected index, so the follower's log is short and ends at the hint.
            return end;
        }
        long candidate = tail.lastIndexUpToTerm(hint.term(), rejected - 1);
        if (tail.term(candidate) == hint.term()) {
            return candidate;
        }
        return Math.max(base, Math.min(candidate, hint.index() - 1));
    }
}
