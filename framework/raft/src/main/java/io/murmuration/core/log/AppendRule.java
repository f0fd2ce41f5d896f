package io.murmuration.core.log;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ForkDetected;
import java.util.List;

/** Decides which entries a follower accepts (figure 2, receiver rules 2 to 4 of AppendEntries). */
final class AppendRule {
    private AppendRule() {}

    /**
     * "Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm" (§5.3). Entries in
     * the compacted prefix are committed and therefore match.
     *
     * @param previous the entry that precedes the leader's entries
     */
    static boolean matches(LogTail tail, long commit, EntryId previous) {
        if (previous.index() < tail.base().index()) {
            return true;
        }
        if (previous.index() > tail.lastIndex()) {
            return false;
        }
        boolean same = tail.term(previous.index()) == previous.term();
        if (!same && previous.index() <= commit) {
            throw new ForkDetected(
                    previous.index(),
                    "The leader holds " + previous + " where " + tail.id(previous.index())
                            + " is committed here (commit " + commit + ").");
        }
        return same;
    }

    /**
     * Finds the first of the leader's entries that the log lacks: "If an existing entry conflicts with a new one (same
     * index but different terms), delete the existing entry and all that follow it. Append any new entries not already
     * in the log" (§5.3). A message that is merely stale or short causes no conflict.
     *
     * @param tail the follower's log, which contains the entry that precedes them
     * @return a position in {@code entries}, or its size if the log has them all
     */
    static int firstLacking(LogTail tail, long commit, List<Entry> entries) {
        for (int at = 0; at < entries.size(); at++) {
            EntryId id = entries.get(at).id();
            if (id.index() > tail.lastIndex()) {
                return at;
            }
            if (id.index() > tail.base().index() && tail.term(id.index()) != id.term()) {
                if (id.index() <= commit) {
                    throw new ForkDetected(
                            id.index(),
                            "The leader's entry " + id + " would replace the committed " + tail.id(id.index())
                                    + " (commit " + commit + ").");
                }
                return at;
            }
        }
        return entries.size();
    }

    /**
     * Whether the entries follow {@code previous} without a gap, with terms that never decrease or exceed the leader's.
     *
     * @param previous the entry that precedes them
     * @return false for a message that no correct leader sends
     */
    static boolean wellFormed(EntryId previous, List<Entry> entries, long term) {
        EntryId before = previous;
        for (Entry entry : entries) {
            if (entry.index() != before.index() + 1 || entry.term() < before.term()) {
                return false;
            }
            before = entry.id();
        }
        return before.term() <= term;
    }
}
