package io.murmuration.actor.gateway;

import com.typesafe.config.Config;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.actor.wait.WaitBudget;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Holds the {@link WaitBudget} of an ActorSystem. */
public final class NodeWaitBudget implements Extension {
    private final WaitBudget budget;

    private NodeWaitBudget(ActorSystem<?> system) {
        Config config = system.settings().config().getConfig("murmuration.waiters");
        budget = new WaitBudget(
                config.getInt("max"),
                config.getBytes("bytes-max"),
                config.getInt("cpu-percent"),
                NodeMetrics.of(system).waiters());
    }

    /**
     * Returns the node's budget.
     *
     * @throws IllegalArgumentException if a setting is out of range
     */
    public static WaitBudget of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE).budget;
    }

    private static final class Id extends ExtensionId<NodeWaitBudget> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeWaitBudget createExtension(ActorSystem<?> system) {
            return new NodeWaitBudget(system);
        }
    }
}
