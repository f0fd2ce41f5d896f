package io.murmuration.actor.replica;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Records the groups in which this node's {@code murmuration.priority} counts as 0, so that a drained node is not given
 * its leaderships back. It outlives the replicas, but not the process. The node still campaigns, because it may be the
 * only voter that can win. Thread-safe.
 */
public final class PrioritySuspension implements Extension {
    /** Holds only groups that have run on this node. */
    private final Set<String> groups = ConcurrentHashMap.newKeySet();

    private volatile boolean all;

    private PrioritySuspension() {}

    /** Returns the node's instance. */
    public static PrioritySuspension of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE);
    }

    /** Suspends the priority in all groups, including those that start later. */
    public void suspendAll() {
        all = true;
    }

    public void suspend(String group) {
        groups.add(group);
    }

    public void resumeAll() {
        all = false;
        groups.clear();
    }

    public boolean covers(String group) {
        return all || groups.contains(group);
    }

    private static final class Id extends ExtensionId<PrioritySuspension> {
        private static final Id INSTANCE = new Id();

        @Override
        public PrioritySuspension createExtension(ActorSystem<?> system) {
            return new PrioritySuspension();
        }
    }
}
