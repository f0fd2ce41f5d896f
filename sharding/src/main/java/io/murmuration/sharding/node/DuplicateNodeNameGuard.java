package io.murmuration.sharding.node;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Keeps a second process under a used name from acting for that node. Only the agent's rounds update it. */
final class DuplicateNodeNameGuard {
    /** A process that has died can seem reachable for a few seconds, but not for this long. */
    private static final long CERTAIN_NANOS = Duration.ofSeconds(20).toNanos();

    private final NodeContext context;
    private final String service;
    private volatile boolean standsBy;

    /** Whether this process has seen an older duplicate, and has not been alone for long enough since. */
    private boolean yielded;

    private boolean certain;
    private long firstSeenAt;
    private long lastSeenAt;

    DuplicateNodeNameGuard(NodeContext context, String service) {
        this.context = context;
        this.service = service;
    }

    /**
     * A duplicate that is known to have run gets the time of any node to return, because it may be restarting. It is
     * the newer process afterwards, and still the one with the data.
     */
    boolean standsBy(long now) {
        ClusterView.Duplicate other = context.cluster().duplicate();
        ShardingSettings settings = context.settings();
        if (other == ClusterView.Duplicate.OLDER || (yielded && other == ClusterView.Duplicate.NEWER)) {
            firstSeenAt = yielded ? firstSeenAt : now;
            lastSeenAt = now;
            yielded = true;
            standsBy = true;
            if (!certain && now - firstSeenAt >= CERTAIN_NANOS) {
                certain = true;
                context.log().warn("[{}/{}] {}", service, settings.node(), problem());
            }
        } else {
            Duration wait = certain ? settings.rules().replaceAfter() : settings.probation();
            yielded &= now - lastSeenAt < wait.toNanos();
            certain &= yielded;
            standsBy = yielded;
        }
        return standsBy;
    }

    /** Why this process takes no part in the service, or null. */
    @Nullable
    String problem() {
        return standsBy
                ? "Another process has run as " + context.settings().node() + " since before this one, so this one gets"
                        + " no replica of the service " + service + ". Stop it, or give it its own murmuration.node."
                : null;
    }
}
