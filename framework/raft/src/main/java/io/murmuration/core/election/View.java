package io.murmuration.core.election;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of an {@link Election} at one moment.
 *
 * @param leader the node that leads, or null if none is known
 * @param whyNoLeader an explanation if no leader is known, otherwise null
 * @param others on a leader, the status of the other members; otherwise empty
 */
public record View(
        Role role,
        long term,
        @Nullable String leader,
        @Nullable NoLeaderReason whyNoLeader,
        Health health,
        List<Heard> others) {
    public View {
        others = List.copyOf(others);
    }
}
