package io.murmuration.core.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Holds reads until their index is applied (thesis 6.4). They are served in index order, and in arrival order within an
 * index. The Gateway, their only sender, bounds their number. Not thread-safe.
 */
final class PendingReads {
    private final AppliedState<?> appliedState;
    private final NavigableMap<Long, List<Reader>> waiting = new TreeMap<>();

    PendingReads(AppliedState<?> appliedState) {
        this.appliedState = appliedState;
    }

    /** Serves a read if its index is applied, and otherwise queues it. Without a state, every read is queued. */
    List<Effect> read(long index, Reader reader, boolean hasState) {
        if (hasState && index <= appliedState.applied().index()) {
            return List.of(serving(reader));
        }
        waiting.computeIfAbsent(index, any -> new ArrayList<>()).add(reader);
        return List.of();
    }

    /** Serves all reads whose index is at or below the last applied index. */
    void serve(List<Effect> effects) {
        NavigableMap<Long, List<Reader>> due =
                waiting.headMap(appliedState.applied().index(), true);
        due.values().forEach(readers -> readers.forEach(reader -> effects.add(serving(reader))));
        due.clear();
    }

    private Effect serving(Reader reader) {
        return new Effect.Serve(
                reader, appliedState.state(), appliedState.applied().index());
    }
}
