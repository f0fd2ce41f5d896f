package io.murmuration.core.election;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of an {@link Election} at one moment.
 *
 * @param leader the node that leads, or null if none is known
 * @param whyNoLeader an explanation if no leader is known, otherwise null
 * @param others on a leader, the status of the other members; otherwise empty
 * @param whyUnfit a clause that says why this node is unfit to lead, or null if it is fit
 */
public record View(
        Role role,
        long term,
        @Nullable String leader,
        @Nullable NoLeaderReason whyNoLeader,
        Health health,
        List<Heard> others,
        @Nullable String whyUnfit) {
    public View {
        others = List.copyOf(others);
    }

    /** The view of a node that is fit to lead. */
    public View(
            Role role,
            long term,
            @Nullable String leader,
            @Nullable NoLeaderReason whyNoLeader,
            Health health,
            List<Heard> others) {
        this(role, term, leader, whyNoLeader, health, others, null);
    }
}
