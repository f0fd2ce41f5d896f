package io.murmuration.core.apply;

import io.murmuration.machine.Changed;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A response to a {@link Watcher}. */
public sealed interface Told {
    /**
     * A batch of applied commands.
     *
     * @param changes the commands in order, without gaps
     * @param next the index from which the next request continues
     */
    record Changes(List<Changed> changes, long next) implements Told {
        public Changes {
            changes = List.copyOf(changes);
        }
    }

    /**
     * The requested commands are no longer in the history.
     *
     * @param oldest the index from which the history is complete
     * @param folded true if this node applied the entry at {@code from} and evicted it; false if it started from a
     *     snapshot that includes it
     */
    record Forgotten(long from, long oldest, boolean folded) implements Told {}

    /** This release cannot decode the next command, whose logged result it has applied. */
    record Undecodable(long index, String why) implements Told {}

    /**
     * The latest state.
     *
     * @param source a token for the state that this replica received from another member, after it lost or discarded
     *     its own; null if the state derives from its own. Compared by identity
     */
    record State(Object state, long index, @Nullable Object source) implements Told {}
}
