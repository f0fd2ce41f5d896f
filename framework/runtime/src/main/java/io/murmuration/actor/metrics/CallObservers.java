package io.murmuration.actor.metrics;

import io.micrometer.observation.ObservationRegistry;
import io.murmuration.spi.CallObserver;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds a node's observer of calls. Until it has one, it loads no class of Micrometer Observation, which Micrometer 1.9
 * lacks. Thread-safe.
 */
public final class CallObservers {
    /** At most the shards and placement groups of the services that this node has started. */
    private final Set<String> excluded = ConcurrentHashMap.newKeySet();

    private volatile @Nullable MicrometerCallObserver observer;

    public void use(ObservationRegistry registry) {
        Objects.requireNonNull(registry, "The ObservationRegistry is null; pass ObservationRegistry.NOOP for none.");
        observer = registry.equals(ObservationRegistry.NOOP) ? null : new MicrometerCallObserver(registry);
    }

    public ObservationRegistry registry() {
        MicrometerCallObserver now = observer;
        return now == null ? ObservationRegistry.NOOP : now.registry();
    }

    /** Returns null while calls are not observed. */
    public @Nullable CallObserver current() {
        return observer;
    }

    public void exclude(String group) {
        excluded.add(group);
    }

    /** Supplies the current observer to a replica or client that is being started. */
    public Supplier<@Nullable CallObserver> of(String group) {
        return excluded.contains(group) ? () -> null : this::current;
    }
}
