package io.murmuration.core.election;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of an {@link Election} at one moment.
 *
 * @param role the role
 * @param term the current term
 * @param leader the node that leads, or null if none is known
 * @param whyNoLeader an explanation if no leader is known, otherwise null
 * @param health the health of this replica's components
 * @param others on a leader, the status of the other members; otherwise empty
 */
public record View(
        Role role,
        long term,
        @Nullable String leader,
        @Nullable NoLeaderReason whyNoLeader,
        Health health,
        List<Heard> others) {
    /** Copies the list. */
    public View {
        others = List.copyOf(others);
    }
}
