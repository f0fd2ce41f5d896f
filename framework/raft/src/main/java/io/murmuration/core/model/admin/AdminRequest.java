package io.murmuration.core.model.admin;

import io.murmuration.core.model.OrderId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An admin request. It states the desired result, never a step towards it, so it can be retried with any leader until
 * it is settled. Its {@link OrderId} ensures that it takes effect once.
 */
public sealed interface AdminRequest {
    /**
     * Adds voters. Each joins as a learner and is promoted when it has caught up.
     *
     * @param nodes the names of nodes, at least one
     */
    record AddMembers(List<String> nodes) implements AdminRequest {
        public AddMembers {
            nodes = List.copyOf(nodes);
        }
    }

    /**
     * Removes nodes from the group, whether they are voters or learners.
     *
     * @param nodes the names of nodes, at least one
     */
    record RemoveMembers(List<String> nodes) implements AdminRequest {
        public RemoveMembers {
            nodes = List.copyOf(nodes);
        }
    }

    /**
     * Makes exactly these nodes the voters, and leaves no learners.
     *
     * @param nodes the names of nodes, at least one
     */
    record SetMembers(List<String> nodes) implements AdminRequest {
        public SetMembers {
            nodes = List.copyOf(nodes);
        }
    }

    /** Replaces a member that has lost its disk with the node's current incarnation, which joins as a learner. */
    record ReplaceMember(String node) implements AdminRequest {}

    /**
     * Transfers leadership (thesis 3.10).
     *
     * @param to the name of a voter, or null for the most suitable one
     */
    record TransferLeadership(@Nullable String to) implements AdminRequest {}

    /** Deletes the group on all its members. */
    record DeleteGroup() implements AdminRequest {}
}
