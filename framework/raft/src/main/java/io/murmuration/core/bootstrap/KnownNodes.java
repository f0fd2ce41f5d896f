package io.murmuration.core.bootstrap;

import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * Tracks the known nodes that are not initial members. After membership changes they may know a group that no initial
 * member knows any more, so bootstrap asks them too. A node that does not answer within three rounds counts as
 * unreachable. Not thread-safe.
 */
final class KnownNodes {
    private static final int ROUNDS = 3;

    private final TreeSet<String> names = new TreeSet<>();
    private int rounds;

    void are(Collection<String> known, String self, Collection<String> initialMembers) {
        TreeSet<String> others = new TreeSet<>(known);
        others.remove(self);
        others.removeAll(initialMembers);
        if (names.addAll(others)) {
            // A late addition gets all its rounds. This terminates, because the set only grows and is bounded.
            rounds = 0;
        }
    }

    /** Starts another round, and returns the nodes to ask. */
    List<String> ask() {
        rounds++;
        return List.copyOf(names);
    }

    /** All of them, without starting a round. */
    Collection<String> names() {
        return names;
    }

    /** Whether bootstrap has waited long enough for these nodes. */
    boolean asked() {
        return names.isEmpty() || rounds > ROUNDS;
    }
}
