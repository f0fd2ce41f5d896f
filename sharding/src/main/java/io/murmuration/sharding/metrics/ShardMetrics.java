package io.murmuration.sharding.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.murmuration.sharding.ShardedService;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Keeps the meters of a node's sharded services in some registries, and decides when their placements are read. Reading
 * a meter never waits, and nothing is read until a registry is bound. Thread-safe.
 */
public final class ShardMetrics implements MeterBinder {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final ActorSystem<?> system;
    private final Supplier<Collection<ShardedService>> services;
    private final Set<MeterRegistry> registries = new HashSet<>();
    /** Only of the services that ran at the last refresh. */
    private final Map<ShardedService, ServiceMeters> meters = new HashMap<>();

    private boolean periodic;
    private boolean closed;

    /** {@code services} returns those that run on this node now. */
    public ShardMetrics(ActorSystem<?> system, Supplier<Collection<ShardedService>> services) {
        this.system = system;
        this.services = services;
    }

    /** Exports to a registry whose meters are updated periodically. */
    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (bindOnDemand(registry) && !periodic) {
            periodic = true;
            system.scheduler()
                    .scheduleWithFixedDelay(Duration.ZERO, INTERVAL, this::refresh, system.executionContext());
        }
    }

    /**
     * Exports to a registry whose reader calls {@link #refresh} first.
     *
     * @return false if metrics are off or the node has stopped
     */
    public synchronized boolean bindOnDemand(MeterRegistry registry) {
        Objects.requireNonNull(registry, "The MeterRegistry is null.");
        if (closed
                || system.getWhenTerminated().toCompletableFuture().isDone()
                || !system.settings().config().getBoolean("murmuration.metrics.enabled")) {
            return false;
        }
        if (registries.isEmpty()) {
            system.getWhenTerminated().thenRunAsync(this::close, Thread::startVirtualThread);
        }
        registries.add(registry);
        return true;
    }

    /** Reads each service's placement, unless a read is in flight or has just ended. The stage never fails. */
    public synchronized CompletionStage<Void> refresh() {
        Collection<ShardedService> running = closed ? Set.of() : services.get();
        // First, because a service that was started again has the same series.
        for (ShardedService stopped : Set.copyOf(meters.keySet())) {
            if (!running.contains(stopped)) {
                Objects.requireNonNull(meters.remove(stopped)).close();
            }
        }
        String node = system.settings().config().getString("murmuration.node");
        return CompletableFuture.allOf(running.stream()
                .map(service -> meters.computeIfAbsent(
                        service,
                        started -> new ServiceMeters(started.definition().name(), node, started.admin()::placement)))
                .map(each -> each.refresh(registries, System.nanoTime()))
                .toArray(CompletableFuture<?>[]::new));
    }

    private synchronized void close() {
        closed = true;
        meters.values().forEach(ServiceMeters::close);
        meters.clear();
    }
}
