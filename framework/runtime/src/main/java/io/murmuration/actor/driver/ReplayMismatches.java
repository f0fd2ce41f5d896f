package io.murmuration.actor.driver;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tells the replicas that run one state machine on one node, such as the shards of a service, which of them have found
 * that its folds have changed. The others may have had no such command to replay. If they applied one now, they would
 * differ from their groups, and the rollback would stop them. Bounded by the node's groups. Thread-safe.
 */
public final class ReplayMismatches {
    private final Map<String, Runnable> listeners = new TreeMap<>();
    private final Set<String> groups = new TreeSet<>();

    /**
     * The listener must not block. It is called when the answer of {@link #otherThan} may have become or ceased to be
     * null.
     */
    synchronized void join(String group, Runnable listener) {
        listeners.put(group, listener);
    }

    /** A mismatch outlasts its replica, so that the others do not resume while the service stops. */
    synchronized void leave(String group) {
        listeners.remove(group);
        if (listeners.isEmpty()) {
            groups.clear();
        }
    }

    public synchronized void add(String group) {
        if (groups.add(group) && groups.size() <= 2) {
            listeners.values().forEach(Runnable::run);
        }
    }

    /** The replica has been reseeded or erased, or has passed its replay. */
    public synchronized void remove(String group) {
        if (groups.remove(group) && groups.size() <= 1) {
            listeners.values().forEach(Runnable::run);
        }
    }

    public synchronized boolean isEmpty() {
        return groups.isEmpty();
    }

    synchronized @Nullable String otherThan(String group) {
        return groups.stream().filter(each -> !each.equals(group)).findFirst().orElse(null);
    }
}
