package io.murmuration.core.model.time;

import java.util.HashMap;
import java.util.Map;

/**
 * Records which nodes are catching up: others in the groups that this node leads, and this one in any group. An entry
 * expires unless a group renews it, so none has to withdraw it. Thread-safe.
 */
public final class CatchUps {
    private final Map<String, Long> expiries = new HashMap<>();

    public synchronized void continues(String node, long until) {
        expiries.put(node, until);
    }

    public synchronized boolean includes(String node, long now) {
        Long until = expiries.get(node);
        return until != null && now - until < 0;
    }
}
