package io.murmuration.sharding;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.murmuration.sharding.metrics.ShardMetrics;
import io.murmuration.sharding.service.RoutedService;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.cluster.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops sharded services on this node, with one instance per ActorSystem. Thread-safe.
 *
 * <pre>{@code
 * ShardedService bank = Sharding.get(system).start(definition);
 * }</pre>
 */
public final class Sharding implements Extension {
    private static final Logger LOG = LoggerFactory.getLogger(Sharding.class);

    private final ActorSystem<?> system;
    private final ConcurrentMap<String, RoutedService> services = new ConcurrentSkipListMap<>();
    private final ShardMetrics metrics;

    private Sharding(ActorSystem<?> system) {
        this.system = system;
        this.metrics = new ShardMetrics(system, this::services);
    }

    /**
     * Returns the extension of an ActorSystem.
     *
     * @param system a typed ActorSystem with the provider {@code cluster}
     * @return the system's single instance
     */
    public static Sharding get(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /**
     * Starts a service on this node, which then hosts its share of the replicas. The service is created once all nodes
     * in {@code murmuration.members} have started it. That continues in the background, and requests made meanwhile
     * wait until their timeout. A node without the definition's {@linkplain ShardedGroup#onRole role} becomes a client.
     *
     * @param definition the service's definition, which must be the same on all nodes
     * @return the service
     * @throws IllegalArgumentException if the settings are invalid, the state machine's types cannot be encoded, or an
     *     effect has no handler
     * @throws IllegalStateException if this node has already started the service or has a client for it
     */
    public ShardedService start(ShardedGroup<?> definition) {
        Set<String> roles = Cluster.get(system.classicSystem()).getSelfRoles();
        return add(definition, definition.role().map(roles::contains).orElse(true));
    }

    /**
     * Connects to a service that runs on other nodes. This node receives no replicas and needs no journal.
     *
     * @param definition the service's definition; it needs no effect handlers
     * @return the service
     * @throws IllegalArgumentException if the settings are invalid or the state machine's types cannot be encoded
     * @throws IllegalStateException as described for {@link #start}
     */
    public ShardedService client(ShardedGroup<?> definition) {
        return add(definition, false);
    }

    private synchronized ShardedService add(ShardedGroup<?> definition, boolean host) {
        if (services.containsKey(definition.name())) {
            throw new IllegalStateException("This node has already started the service " + definition.name()
                    + " or a client of it; use that instance, or stop it first.");
        }
        RoutedService service = RoutedService.start(system, definition, host);
        services.put(definition.name(), service);
        String node = system.settings().config().getString("murmuration.node");
        var _ = service.ready().thenRun(() -> LOG.info("[{}/{}] service is ready", definition.name(), node));
        return service;
    }

    /** {@return the services that were started on this node, including clients, by name} */
    public Collection<ShardedService> services() {
        return List.copyOf(services.values());
    }

    /**
     * Stops a service's replicas and clients on this node gracefully. Their data stays, and the node remains their
     * member. To leave for good, {@linkplain ShardAdmin#drain drain} the node first.
     *
     * @param name the service's name
     * @return a stage that completes when all have stopped. It fails with an {@link IllegalStateException} if the
     *     service was not started
     */
    public CompletionStage<Void> stop(String name) {
        RoutedService service = services.get(name);
        if (service == null) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("The service " + name + " was not started on this node."));
        }
        return service.stop().thenRun(() -> services.remove(name, service));
    }

    /** {@return the placement's metrics, to bind to your Micrometer registry beside {@code Murmuration#metrics}} */
    public MeterBinder metrics() {
        return metrics;
    }

    private static final class Id extends ExtensionId<Sharding> {
        private static final Id INSTANCE = new Id();

        @Override
        public Sharding createExtension(ActorSystem<?> system) {
            return new Sharding(system);
        }
    }
}
