package io.murmuration.sharding.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.Placement.NodeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The meters of one service on one node, which show the placement that was read last. Their number is fixed: each node
 * exports only its own share, because all shares on all nodes would be quadratic. Thread-safe.
 */
final class ServiceMeters {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceMeters.class);
    private static final String PREFIX = "murmuration.sharding.";
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
    /** Nodes report about once a second, so more frequent reads would show nothing new. */
    private static final Duration READ_INTERVAL_MIN = Duration.ofSeconds(1);

    private final String node;
    /** Not {@code service}, which Prometheus sets for targets in Kubernetes. */
    private final Tags tags;

    private final Function<Duration, CompletionStage<Placement>> source;
    private final Map<MeterRegistry, List<Meter>> bound = new HashMap<>();
    private @Nullable CompletableFuture<Void> read;
    private long readAt;
    private boolean closed;
    private boolean warned;
    private volatile boolean available;
    private volatile @Nullable Placement last;

    ServiceMeters(String service, String node, Function<Duration, CompletionStage<Placement>> source) {
        this.node = node;
        this.tags = Tags.of("node", node, "sharded_service", service);
        this.source = source;
    }

    /** Updates the meters in these registries, with at most one read in flight. The future never fails. */
    synchronized CompletableFuture<Void> refresh(Collection<MeterRegistry> registries, long nowNanos) {
        registries.forEach(registry -> bound.computeIfAbsent(registry, added -> new ArrayList<>()));
        if (read == null || (read.isDone() && nowNanos - readAt >= READ_INTERVAL_MIN.toNanos())) {
            readAt = nowNanos;
            read = CompletableFuture.completedFuture(READ_TIMEOUT)
                    .thenCompose(source)
                    .handle(this::onRead);
        } else if (read.isDone()) {
            register();
        }
        return read;
    }

    private synchronized @Nullable Void onRead(@Nullable Placement placement, @Nullable Throwable failure) {
        available = placement != null;
        last = placement == null ? last : placement;
        register();
        return null;
    }

    /** A registry that fails does not keep the others from being updated. */
    private void register() {
        if (closed) {
            return;
        }
        bound.forEach((registry, meters) -> {
            try {
                register(registry, meters);
            } catch (RuntimeException failure) {
                if (!warned) {
                    LOG.warn("[{}] cannot register all meters; check the registry and its filters", node, failure);
                }
                warned = true;
            }
        });
    }

    /** Until a placement has been read, only its availability is known. */
    private void register(MeterRegistry registry, List<Meter> meters) {
        if (meters.isEmpty()) {
            meters.add(Gauge.builder(PREFIX + "placement.available", () -> available ? 1 : 0)
                    .description("1 if this node's last read of the placement succeeded, otherwise 0.")
                    .tags(tags)
                    .register(registry));
        }
        if (meters.size() == 1 && last != null) {
            meters.addAll(gauges(registry));
            meters.add(counter(registry, MoveKind.REPLICA, Placement::replicaMoves));
            meters.add(counter(registry, MoveKind.LEADER, Placement::leaderMoves));
        }
    }

    private List<Meter> gauges(MeterRegistry registry) {
        List<Gauge.Builder<ServiceMeters>> all = new ArrayList<>();
        all.add(gauge("balanced", "1 if the placement is balanced, otherwise 0.", map -> map.balanced() ? 1 : 0));
        all.add(gauge("replicas", "Shards in which this node votes.", map -> own(map, Placement.Node::replicas)));
        all.add(gauge("leaders", "Shards that this node leads.", map -> own(map, Placement.Node::leaders)));
        for (NodeState state : NodeState.values()) {
            all.add(gauge("nodes", "The service's nodes, by state.", map -> (double) map.nodes().stream()
                            .filter(each -> each.state() == state)
                            .count())
                    .tag("state", label(state)));
        }
        for (MoveKind kind : MoveKind.values()) {
            all.add(gauge("moves.in.progress", "The service's moves in progress.", map -> (double) map.moves().stream()
                            .filter(each -> each.kind() == kind)
                            .count())
                    .tag("kind", label(kind)));
        }
        return all.stream().<Meter>map(gauge -> gauge.register(registry)).toList();
    }

    private Gauge.Builder<ServiceMeters> gauge(String name, String description, ToDoubleFunction<Placement> value) {
        return Gauge.builder(PREFIX + name, this, meters -> meters.valueOf(value))
                .description(description)
                .tags(tags);
    }

    private Meter counter(MeterRegistry registry, MoveKind kind, ToDoubleFunction<Placement> value) {
        return FunctionCounter.builder(PREFIX + "moves.completed", this, meters -> meters.valueOf(value))
                .description("Moves that have completed since the service was created.")
                .tags(tags.and("kind", label(kind)))
                .register(registry);
    }

    private double valueOf(ToDoubleFunction<Placement> value) {
        Placement placement = last;
        return placement == null ? Double.NaN : value.applyAsDouble(placement);
    }

    private int own(Placement placement, ToIntFunction<Placement.Node> count) {
        return placement.nodes().stream()
                .filter(each -> each.name().equals(node))
                .mapToInt(count)
                .sum();
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Removes the meters from all registries. */
    synchronized void close() {
        closed = true;
        bound.forEach((registry, meters) -> meters.forEach(registry::remove));
    }
}
