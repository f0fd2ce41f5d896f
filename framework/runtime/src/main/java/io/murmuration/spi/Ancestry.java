package io.murmuration.spi;

import java.util.List;

/**
 * The groups that a replica's group replaces.
 *
 * @param predecessors the ids of the groups from which it was recovered, oldest first
 * @param overruled the id of a successor that an operator has overruled with {@code murmuration.keep-history} since
 *     this replica was started; empty if there is none
 */
public record Ancestry(List<String> predecessors, String overruled) {
    /** That of a group that was not recovered, or whose replica does not know yet. */
    public static final Ancestry NONE = new Ancestry(List.of(), "");

    /** Copies the list. */
    public Ancestry {
        predecessors = List.copyOf(predecessors);
    }
}
