package io.murmuration.machine.internal;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable table of entities as one sorted map, which also holds their rows and indices; see {@link CellKeys}.
 * Reads may block.
 */
public interface Cells extends EntityTable {
    /** A key, with the value that it had when it was read. */
    interface Cell {
        /** The key, which must not be modified. */
        byte[] key();

        /** Whether the key has a value. */
        boolean exists();

        /** Decodes the value, which must exist. */
        Object value();

        /** The encoded value; empty if there is none, or the table holds objects. */
        byte[] stored();
    }

    /** A write in encoded form. */
    interface Replacement {
        /** The key, which must not be modified. */
        byte[] key();

        /** The length of the previous value, or 0 if there was none. */
        int lengthBefore();

        /** The new value; empty for a deletion, and null if the cell has stayed as it was. */
        byte @Nullable [] value();
    }

    /** Looks up a key. */
    Cell cell(byte[] key);

    /** Saves the lookup of an entity of the first kind, whose cell has not changed since it was read. */
    default Slot slot(String key, Cell known) {
        return slot(key);
    }

    /** Saves the lookup of a key that is known to have the same value as a cell. */
    default Cell twinOf(Cell cell, byte[] key) {
        return cell(key);
    }

    /** Replaces a cell that has not changed since it was read, at a log index. Null deletes it. */
    Cells with(Cell cell, @Nullable Object value, long index);

    /** Visits the cells from one key to before another, until the visitor returns false. Returns that cell, or null. */
    @Nullable
    Cell scan(byte[] from, byte[] until, boolean descending, Predicate<Cell> continues);

    /** Visits the cells whose keys have a prefix, in ascending order. */
    default @Nullable Cell scanPrefix(byte[] prefix, Predicate<Cell> continues) {
        return scan(prefix, CellKeys.endOf(prefix), false, continues);
    }

    /** Whether a fold may be refused for sizes in bytes, which differ between releases. */
    default boolean isDryRun() {
        return false;
    }

    /** The rules for a fold that has received this table. */
    default FoldRules rules() {
        return FoldRules.LATEST;
    }

    /** An equal table for folds under other rules, if it has rules of its own. Its successors have them too. */
    default Cells under(FoldRules rules) {
        return this;
    }

    /** In a dry run, refuses the current fold if another member lacks a table or kind that it uses. */
    default void requireOnAllMembers(String relation) {}

    /** In a dry run, has the leader log a warning about the current fold. It never affects a result. */
    default void warn(String sentence) {}

    /** Like {@link #warn}, but only if no caller or requester gets the fold's result. */
    default void warnUnlessAnswered(String sentence) {}

    /** Notes that the last write has ended a {@link CalledFold}. */
    default Cells endingCall(int step, int effects) {
        return this;
    }

    /** The size of the value that the last {@link #with} has stored, or 0. */
    default int writtenBytes() {
        return 0;
    }

    /** The current fold or query may hold this many bytes of rows in decoded form. It may have to wait for memory. */
    default void awaitDecodeMemory(int bytes) {}
}
