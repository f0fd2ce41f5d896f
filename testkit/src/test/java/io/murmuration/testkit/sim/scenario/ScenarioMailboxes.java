package io.murmuration.testkit.sim.scenario;

import io.murmuration.testkit.sim.node.ActorKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Holds what is pending within one node: messages between its actors, and an fsync. Not thread-safe. */
final class ScenarioMailboxes {
    private final List<Local> waiting = new ArrayList<>();
    private final Set<Path> held = new HashSet<>();
    private boolean syncs;
    private boolean autoFlush = true;
    private boolean autoDelete = true;

    /** The path from one actor of a node to another. */
    record Path(ActorKind from, ActorKind to) {
        @Override
        public String toString() {
            return from.word() + "->" + to.word();
        }
    }

    /**
     * A message in a mailbox, or an action of the node itself ({@link Runnable}).
     *
     * @param path the sender and receiver
     * @param instance the instance of the receiver that it is addressed to
     */
    record Local(Path path, long instance, Object message) {}

    /** A background task, which completes unless the process dies first. */
    record BackgroundTask(String what, Runnable end) {
        @Override
        public String toString() {
            return what;
        }
    }

    void add(Local local) {
        waiting.add(local);
    }

    /** Removes and returns the next message that is not held, or null if there is none. */
    @Nullable
    Local next() {
        for (int at = 0; at < waiting.size(); at++) {
            if (!held.contains(waiting.get(at).path())) {
                return waiting.remove(at);
            }
        }
        return null;
    }

    /** Removes and returns the next message of a path, held or not, or null if there is none. */
    @Nullable
    Local next(Path path) {
        for (int at = 0; at < waiting.size(); at++) {
            if (waiting.get(at).path().equals(path)) {
                return waiting.remove(at);
            }
        }
        return null;
    }

    boolean holds(Path path) {
        return held.contains(path);
    }

    void hold(Path path) {
        held.add(path);
    }

    /** Releases a path and returns whether it was held. */
    boolean release(Path path) {
        return held.remove(path);
    }

    /** Marks an fsync as pending. */
    void sync() {
        syncs = true;
    }

    /** Returns whether an fsync was pending, and clears it. The caller must perform it. */
    boolean takeSync() {
        boolean there = syncs;
        syncs = false;
        return there;
    }

    boolean autoFlush() {
        return autoFlush;
    }

    void autoFlush(boolean now) {
        autoFlush = now;
    }

    /** Whether the Store deletes obsolete records. */
    boolean autoDelete() {
        return autoDelete;
    }

    void autoDelete(boolean now) {
        autoDelete = now;
    }

    /** Discards all pending work, because the process has died. */
    void clear() {
        waiting.clear();
        syncs = false;
    }
}
