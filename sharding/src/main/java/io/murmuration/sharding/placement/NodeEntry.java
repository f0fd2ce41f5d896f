package io.murmuration.sharding.placement;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A node in the map.
 *
 * @param version the index of its last accepted report, or 0; the next report must name it
 * @param running whether it has reported since it last left or was declared dead
 * @param inCluster whether the placement leader sees it as a reachable member of the Pekko cluster
 * @param since when {@code health} last changed
 * @param drops the tables and kinds that it is ready to drop, as reported since {@code version}. Pages of the map leave
 *     them out
 */
public record NodeEntry(
        String name,
        Profile profile,
        long version,
        boolean running,
        boolean inCluster,
        Health health,
        Instant since,
        boolean draining,
        Optional<List<String>> drops) {
    /** Whether a node answers. */
    public enum Health {
        /** It runs the service. */
        ALIVE,
        /** It may be restarting. */
        UNREACHABLE,
        /** Its replicas are replaced. */
        DEAD
    }

    /** A node that has not reported yet. Its timer starts when it is marked as unreachable. */
    static NodeEntry unknown(String name, Instant now) {
        return new NodeEntry(
                name, new Profile("", true, false), 0, false, true, Health.ALIVE, now, false, Optional.empty());
    }

    /** {@return whether the node runs the service, as far as the map knows} */
    public boolean alive() {
        return health == Health.ALIVE;
    }

    /** Whether it is meant to have replicas, although it may be unreachable now. */
    boolean hosts() {
        return profile.host() && !draining && health != Health.DEAD;
    }

    NodeEntry reported(Profile now, long index) {
        return new NodeEntry(name, now, index, true, inCluster, health, since, draining, Optional.empty());
    }

    NodeEntry stopped() {
        return new NodeEntry(name, profile, version, false, inCluster, health, since, draining, Optional.empty());
    }

    NodeEntry seen(boolean reachable) {
        return new NodeEntry(name, profile, version, running, reachable, health, since, draining, drops);
    }

    NodeEntry with(Health next, Instant now) {
        return next == health
                ? this
                : new NodeEntry(name, profile, version, running, inCluster, next, now, draining, drops);
    }

    NodeEntry withDraining(boolean drain) {
        return new NodeEntry(name, profile, version, running, inCluster, health, since, drain, drops);
    }

    NodeEntry withDrops(List<String> names) {
        return new NodeEntry(
                name,
                profile,
                version,
                running,
                inCluster,
                health,
                since,
                draining,
                names.isEmpty() ? Optional.empty() : Optional.of(names));
    }
}
