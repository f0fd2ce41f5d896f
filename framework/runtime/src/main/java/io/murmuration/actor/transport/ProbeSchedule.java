package io.murmuration.actor.transport;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides when Artery's connections to a node count as hung. Time is counted in ticks, so a pause of this process
 * expires nothing. Nodes are named by their Artery {@code host:port}. Not thread-safe.
 */
final class ProbeSchedule {
    /** The ticks without an answer after which the connections to a node that has answered before are hung. */
    static final int TIMEOUT_TICKS = 5;

    /** The timeout doubles with each reset up to this limit, so that a slow network or node gets enough time. */
    static final int TIMEOUT_TICKS_MAX = 60;

    /** Holds only the nodes that are in use. */
    private final Map<String, Silence> silences = new HashMap<>();

    private record Silence(int ticks, int timeout) {}

    /**
     * Advances the time.
     *
     * @param probed the nodes that are sent a probe at this tick
     * @return those whose connections should be reset
     */
    List<String> tick(Set<String> probed) {
        silences.keySet().retainAll(probed);
        List<String> hung = new ArrayList<>();
        for (String node : probed) {
            // A first connection gets more time, for its handshakes.
            Silence silence = silences.getOrDefault(node, new Silence(0, 2 * TIMEOUT_TICKS));
            if (silence.ticks() < silence.timeout()) {
                silences.put(node, new Silence(silence.ticks() + 1, silence.timeout()));
            } else {
                silences.put(node, new Silence(1, Math.min(2 * silence.timeout(), TIMEOUT_TICKS_MAX)));
                hung.add(node);
            }
        }
        return hung;
    }

    /** Records the answer to any probe. A late one counts too, since it shows that the connection makes progress. */
    void answered(String node) {
        silences.replace(node, new Silence(0, TIMEOUT_TICKS));
    }
}
