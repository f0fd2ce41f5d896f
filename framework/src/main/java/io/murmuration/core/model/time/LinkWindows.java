package io.murmuration.core.model.time;

import java.util.HashMap;
import java.util.Map;

/** The {@link LinkWindow}s that the groups of one node share, two for each other node. Thread-safe. */
public final class LinkWindows {
    private final Map<String, LinkWindow> entries = new HashMap<>();
    private final Map<String, LinkWindow> snapshots = new HashMap<>();

    /** The window of the entries that this node sends to another. */
    public synchronized LinkWindow entriesTo(String node) {
        return entries.computeIfAbsent(node, first -> new LinkWindow());
    }

    /** The window of the snapshots that this node downloads from another. */
    public synchronized LinkWindow snapshotsFrom(String node) {
        return snapshots.computeIfAbsent(node, first -> new LinkWindow());
    }
}
