package io.murmuration.bootstrap;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JVM's meters in the registry behind {@code /metrics}. An application's registry does not get them, because it
 * usually has its own. Thread-safe.
 */
final class JvmMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(JvmMetrics.class);

    private final MeterRegistry registry;
    private final String node;
    private boolean mayBind = true;

    /** The JVM holds its listeners, and through them the registry and the node, until it is closed. */
    private @Nullable JvmGcMetrics collections;

    JvmMetrics(ActorSystem system, MeterRegistry registry) {
        this.registry = registry;
        this.node = system.settings().config().getString("murmuration.node");
        system.registerOnTermination(this::close);
    }

    /** Registers the meters, once. Each scrape calls it, so that starting JMX does not delay the node's start. */
    synchronized void bind() {
        if (!mayBind) {
            return;
        }
        mayBind = false;
        Tags tags = Tags.of("node", node);
        collections = bind(() -> new JvmGcMetrics(tags));
        bind(() -> new JvmMemoryMetrics(tags));
        bind(() -> new ResidentMemoryMetrics(tags));
        bind(() -> new JvmThreadMetrics(tags));
        bind(() -> new ProcessorMetrics(tags));
        bind(() -> new FileDescriptorMetrics(tags));
        bind(() -> new UptimeMetrics(tags));
    }

    /** A runtime without JMX must not cost the node its other metrics. */
    private <T extends MeterBinder> @Nullable T bind(Supplier<T> factory) {
        T binder = null;
        try {
            binder = factory.get();
            binder.bindTo(registry);
        } catch (RuntimeException | LinkageError failure) {
            LOG.warn(
                    "[{}] /metrics lacks some JVM metrics ({}); check that the runtime has the module jdk.management",
                    node,
                    failure.toString());
        }
        return binder;
    }

    private synchronized void close() {
        mayBind = false;
        if (collections != null) {
            collections.close();
        }
    }
}
