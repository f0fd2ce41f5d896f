package io.murmuration.core.model.time;

import java.util.HashMap;
import java.util.Map;

/**
 * Records which other nodes are catching up in the groups that this node leads. An entry expires unless one of them
 * renews it, so no leader has to withdraw it. Thread-safe.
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
