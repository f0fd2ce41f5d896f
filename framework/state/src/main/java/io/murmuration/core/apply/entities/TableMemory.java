package io.murmuration.core.apply.entities;

import io.murmuration.core.model.time.Deadline;
import org.jspecify.annotations.Nullable;

/**
 * A replica's access to the heap that all tables on disk of its node share. An entity's size is known only once it has
 * been used, so a replica may exceed its share by one fold. The node limits how many do that at once, and how many
 * decode large entities. That only delays work, and never changes a result. Used on the Machine's thread.
 */
public interface TableMemory {
    /** For a state that is not on disk. */
    TableMemory UNLIMITED = new TableMemory() {};

    /** Each use has its own limit, because only applying entries frees the results of dry runs. */
    enum Use {
        CHANGES,
        DRY_RUNS
    }

    /** The memory of a replica's state. */
    static TableMemory of(@Nullable Object state) {
        return ofTable(state == null ? null : RowTable.of(state));
    }

    static TableMemory ofTable(@Nullable RowTable table) {
        Backing disk = table == null ? null : table.backing();
        return disk == null ? UNLIMITED : disk.memory();
    }

    /** The Machine begins to handle a message. Any thread may call {@code wake} to send it another. */
    default void begin(Runnable wake) {}

    /** The Machine has handled its message, and holds no decoded entity. */
    default void end() {}

    /** The replica's share if it neither lent nor borrowed. It limits what cannot be released on demand. */
    default long equalShareBytes() {
        return Long.MAX_VALUE;
    }

    /** Reports the heap of all changes, of the unwritten ones among them, and of the results of dry runs. */
    default void holds(long changesBytes, long unwrittenBytes, long dryRunBytes) {}

    /** Returns true once after other replicas have claimed heap that this one holds. The Machine is woken for it. */
    default boolean takeRecall() {
        return false;
    }

    /** Whether a fold may run now, for which it also awaits a turn. If not, the Machine is woken when it may. */
    default boolean admits(Use use) {
        return true;
    }

    /** Whether the replica waits to be admitted. */
    default boolean waits(Use use) {
        return false;
    }

    /** Stops counting the excess of a replica that has kept this one waiting too long. Returns when to call again. */
    default long expireOthers(long now) {
        return Deadline.NEVER;
    }

    /** Reports how far the replica exceeds its share. It must free that without being admitted again for this use. */
    default void exceeds(Use use, long bytes) {}

    /** Ends the replica's turn at decoding entities, and begins the next. It blocks while others decode large ones. */
    default void awaitTurn() {}

    /** A row has been read or encoded. It may block like {@link #awaitTurn}, and does nothing on other threads. */
    default void used(int rowBytes) {}

    /** The total size of the rows that the Machine has used. */
    default long usedBytes() {
        return 0;
    }
}
