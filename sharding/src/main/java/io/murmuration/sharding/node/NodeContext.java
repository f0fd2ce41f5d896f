package io.murmuration.sharding.node;

import io.murmuration.Murmuration;
import io.murmuration.sharding.routing.Scheduler;
import io.murmuration.spi.GroupHost;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything that a service uses on its node, so that the simulator can run the same code.
 *
 * @param shuttingDown whether the node has begun to shut down
 * @param terminated completed when the node has ended
 */
public record NodeContext(
        ShardingSettings settings,
        GroupHost groups,
        Scheduler scheduler,
        ClusterView cluster,
        Logger log,
        BooleanSupplier shuttingDown,
        CompletableFuture<?> terminated) {

    /** {@return the context of a real node, whose settings it validates} */
    public static NodeContext of(ActorSystem<?> system) {
        ShardingSettings settings = ShardingSettings.from(system.settings().config());
        return new NodeContext(
                settings,
                Murmuration.get(system).host(),
                Scheduler.of(system.dispatchers().lookup(DispatcherSelector.blocking())),
                new ClusterNodes(system, settings.node()),
                LoggerFactory.getLogger(ServiceNode.class),
                () -> CoordinatedShutdown.get(system).getShutdownReason().isPresent(),
                system.getWhenTerminated().toCompletableFuture());
    }
}
