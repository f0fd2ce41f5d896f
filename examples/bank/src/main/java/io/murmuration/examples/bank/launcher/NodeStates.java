package io.murmuration.examples.bank.launcher;

import io.murmuration.examples.bank.fleet.NodeState;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** Caches the nodes' states briefly. Other processes change them, and every request needs them. Thread-safe. */
final class NodeStates {
    private static final long FRESH_NANOS = 500_000_000L;

    private final Path dir;
    private List<NodeState> states = List.of();
    private long readAt;

    NodeStates(Path dir) {
        this.dir = dir;
    }

    synchronized List<NodeState> get() {
        if (states.isEmpty() || System.nanoTime() - readAt > FRESH_NANOS) {
            refresh();
        }
        return states;
    }

    synchronized void refresh() {
        states = NodeState.of(dir);
        readAt = System.nanoTime();
    }

    /** A clause for each node that is under a fault. */
    List<String> faults() {
        return get().stream()
                .filter(node -> !node.isHealthy())
                .map(node -> node.spec().id()
                        + switch (node.process()) {
                            case STOPPED -> " is not running";
                            case PAUSED -> " is paused";
                            case RUNNING -> " is cut off";
                        })
                .toList();
    }

    boolean isFaulty(URI url) {
        return get().stream()
                .anyMatch(node -> !node.isHealthy() && node.spec().url().equals(url));
    }
}
