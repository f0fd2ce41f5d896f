package io.murmuration.actor.metrics;

import com.typesafe.config.Config;
import io.micrometer.core.instrument.MeterRegistry;
import io.murmuration.actor.memory.MemoryExtension;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.memory.NodeMemory;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a node's groups to the registries that export them, and decides when gauges are sampled. A node that has no
 * registry, or whose registry is not scraped, takes no samples. Thread-safe; one per ActorSystem.
 */
public final class NodeMetrics implements Extension {
    public static final String ENABLED = "murmuration.metrics.enabled";

    private static final String GROUPS_MAX = "murmuration.metrics.groups-max";
    private static final Logger LOG = LoggerFactory.getLogger(NodeMetrics.class);

    // A sample wakes each replica's actors, so the interval grows with their number.
    private static final long INTERVAL_MILLIS_PER_GROUP = 50;
    private static final long INTERVAL_MILLIS_MIN = 1_000;
    private static final long INTERVAL_MILLIS_MAX = 15_000;

    private final String node;
    private final NodeRecorder recorder;
    private final Map<String, GroupProbe> probes = new ConcurrentHashMap<>();
    private final Map<MeterRegistry, BoundRegistry> registries = new ConcurrentHashMap<>();
    private final Sampler sampler;
    private final NodeMemory memory;
    private final AtomicInteger waiters = new AtomicInteger();
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, daemon("murmuration-metrics"));

    /** The sample that has been requested but not begun. Concurrent requests share it, which bounds the queue. */
    private final AtomicReference<@Nullable CompletableFuture<Void>> next = new AtomicReference<>();

    private boolean periodic;
    private boolean failing;

    private NodeMetrics(ActorSystem<?> system) {
        Config config = system.settings().config();
        int groupsMax = config.getInt(GROUPS_MAX);
        if (groupsMax < 0) {
            throw new IllegalArgumentException(GROUPS_MAX + " is " + groupsMax + "; it must be 0 or more.");
        }
        node = config.getString("murmuration.node");
        recorder = new NodeRecorder(config.getBoolean(ENABLED));
        // An application with other plugins may have excluded the embedded storage from its class path.
        boolean embedded = config.getString("murmuration.journal-plugin").equals("murmuration.journal")
                || config.getString("murmuration.snapshot-plugin").equals("murmuration.snapshot-store");
        StorageProbe storage =
                embedded && recorder.enabled ? new StorageProbe(system, recorder.fsyncs, diskThread()) : null;
        memory = MemoryExtension.of(system);
        sampler = new Sampler(probes.values(), storage, groupsMax);
        system.classicSystem().registerOnTermination(this::close);
    }

    /**
     * Returns the metrics of an ActorSystem.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    public static NodeMetrics of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE);
    }

    public boolean isEnabled() {
        return recorder.enabled;
    }

    /** {@return the number of this node's waiters, for their owner to update} */
    public AtomicInteger waiters() {
        return waiters;
    }

    /** Creates the recorder for a replica or client that is being started. */
    public GroupRecorder newRecorder() {
        return new GroupRecorder(recorder);
    }

    /** Samples a group from now on, instead of any earlier one of its name. */
    public void add(GroupProbe probe) {
        probes.put(probe.group(), probe);
    }

    /** Returns an action that removes the group's series, unless the group has been started again since this call. */
    public Runnable removalOf(String group) {
        GroupProbe probe = probes.get(group);
        return probe == null ? () -> {} : () -> probes.remove(group, probe);
    }

    /** Returns the members of all groups that have a replica on this node, without asking the replicas. */
    public Set<String> members() {
        Set<String> members = new HashSet<>();
        probes.values().forEach(probe -> members.addAll(probe.members()));
        return members;
    }

    /** Exports to a registry whose gauges are updated periodically. */
    public synchronized void bindTo(MeterRegistry registry) {
        if (bindOnDemand(registry)) {
            var _ = refresh();
            if (!periodic) {
                periodic = true;
                scheduleSample();
            }
        }
    }

    /**
     * Exports to a registry whose reader calls {@link #refresh} first.
     *
     * @return false if metrics are off or the node has stopped
     */
    public synchronized boolean bindOnDemand(MeterRegistry registry) {
        Objects.requireNonNull(registry, "The MeterRegistry is null.");
        if (!recorder.enabled || thread.isShutdown()) {
            return false;
        }
        if (!registries.containsKey(registry)) {
            BoundRegistry bound = new BoundRegistry(registry, node);
            recorder.registerWith(bound);
            registries.put(registry, bound);
        }
        return true;
    }

    /** Updates the gauges from a sample that begins after this call. The stage never completes after termination. */
    public CompletionStage<Void> refresh() {
        CompletableFuture<Void> fresh = new CompletableFuture<>();
        CompletableFuture<Void> waiting = next.compareAndExchange(null, fresh);
        if (waiting != null) {
            return waiting;
        }
        later(0, () -> {
            next.set(null);
            sample();
            fresh.complete(null);
        });
        return fresh;
    }

    private void scheduleSample() {
        long millis = INTERVAL_MILLIS_PER_GROUP * probes.size();
        later(Math.max(INTERVAL_MILLIS_MIN, Math.min(INTERVAL_MILLIS_MAX, millis)), () -> {
            sample();
            scheduleSample();
        });
    }

    private void later(long millis, Runnable task) {
        try {
            var _ = thread.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException terminated) {
            // The meters have been removed.
        }
    }

    /** A registry that fails does not keep the others from being updated. */
    private void sample() {
        Throwable failure = null;
        try {
            GaugeValues gauges = sampler.sample();
            gauges.add(Metric.WAITERS, waiters.get());
            gauges.add(Metric.MEMORY_BUDGET_BYTES, (double) memory.bytesMax());
            for (MemoryUse use : MemoryUse.values()) {
                gauges.add(Metric.MEMORY_USED_BYTES, (double) memory.pool(use).held(), "use", Metric.label(use));
                gauges.add(Metric.MEMORY_LIMIT_BYTES, (double) memory.pool(use).limit(), "use", Metric.label(use));
            }
            Map<GaugeValues.Series, Double> values = gauges.asMap();
            for (BoundRegistry registry : registries.values()) {
                try {
                    sampler.cache().registerWith(registry);
                    registry.show(values);
                } catch (RuntimeException | LinkageError thrown) {
                    failure = thrown;
                }
            }
        } catch (InterruptedException terminated) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException thrown) {
            failure = thrown;
        }
        if (failure != null && !failing) {
            LOG.warn("[{}] cannot update all gauges; check the registry and its meter filters", node, failure);
        }
        failing = failure != null;
    }

    private synchronized void close() {
        thread.shutdownNow();
        registries.values().forEach(BoundRegistry::close);
    }

    /** Its queue holds at most the one request of the {@link StorageProbe}, and its thread ends when idle. */
    private static Executor diskThread() {
        return new ThreadPoolExecutor(
                0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), daemon("murmuration-metrics-disk"));
    }

    private static ThreadFactory daemon(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    private static final class Id extends ExtensionId<NodeMetrics> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeMetrics createExtension(ActorSystem<?> system) {
            return new NodeMetrics(system);
        }
    }
}
