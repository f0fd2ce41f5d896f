package io.murmuration.sharding.plan;

/**
 * A node, as the planner sees it.
 *
 * @param zone its zone; empty if it has none, which makes the node a zone of its own
 * @param availability whether it can host replicas
 * @param avoidsLeadership whether it is left out when leaderships are balanced
 */
public record NodeInfo(String name, String zone, Availability availability, boolean avoidsLeadership) {
    /** Whether a node can host replicas. */
    public enum Availability {
        /** It takes its share. */
        UP,
        /** It does not answer, but keeps its replicas. */
        UNREACHABLE,
        /** It does not answer, and its replicas are replaced. */
        DEAD,
        /** It runs and votes, and its replicas are moved away. */
        DRAINING
    }
}
