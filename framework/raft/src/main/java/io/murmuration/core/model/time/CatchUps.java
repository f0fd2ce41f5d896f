package io.murmuration.core.model.time;

import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;

/**
 * Records which other nodes are catching up in the groups that this node leads. An entry expires, so a leader that
 * stops need not withdraw it. Thread-safe.
 */
public final class CatchUps {
    /** The time at which each entry expires, by node and then by group. Any object may stand for a group. */
    private final Map<String, Map<Object, Long>> nodes = new HashMap<>();

    public synchronized void continues(String node, Object group, long until) {
        nodes.computeIfAbsent(node, first -> new HashMap<>()).put(group, until);
    }

    public synchronized void ended(String node, Object group) {
        Map<Object, Long> groups = nodes.get(node);
        if (groups != null) {
            groups.remove(group);
        }
    }

    /** Whether the node is catching up in a group other than this one. */
    public synchronized boolean inAnotherGroup(String node, Object group, long now) {
        Iterator<Map.Entry<Object, Long>> groups =
                nodes.getOrDefault(node, Map.of()).entrySet().iterator();
        while (groups.hasNext()) {
            Map.Entry<Object, Long> entry = groups.next();
            if (Deadline.due(entry.getValue(), now)) {
                groups.remove();
            } else if (!entry.getKey().equals(group)) {
                return true;
            }
        }
        return false;
    }
}
