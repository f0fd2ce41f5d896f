package io.murmuration.actor.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.murmuration.actor.metrics.GaugeValues.Series;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/** This node's meters in one registry. Thread-safe. */
final class BoundRegistry {
    /** Histogram bounds from 100 µs to the default ask timeout. Micrometer's own would be about 70 series each. */
    private static final Duration[] BUCKETS = LongStream.of(
                    100,
                    250,
                    500,
                    1_000,
                    2_500,
                    5_000,
                    10_000,
                    25_000,
                    50_000,
                    100_000,
                    250_000,
                    500_000,
                    1_000_000,
                    2_500_000,
                    5_000_000,
                    10_000_000)
            .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
            .toArray(Duration[]::new);

    private final MeterRegistry registry;
    private final Tags common;
    private final List<Meter> permanent = new ArrayList<>();
    private final Map<Series, Meter> gauges = new HashMap<>();
    private volatile Map<Series, Double> values = Map.of();
    private boolean closed;

    BoundRegistry(MeterRegistry registry, String node) {
        this.registry = registry;
        this.common = Tags.of("node", node);
    }

    synchronized void counter(Metric metric, Tags tags, LongAdder count) {
        if (closed) {
            return;
        }
        permanent.add(FunctionCounter.builder(metric.meterName(), count, LongAdder::doubleValue)
                .description(metric.description())
                .tags(common.and(tags))
                .register(registry));
    }

    synchronized Timer timer(Metric metric, Tags tags) {
        Timer timer = Timer.builder(metric.meterName())
                .description(metric.description())
                .tags(common.and(tags))
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
        permanent.add(timer);
        return timer;
    }

    /** Makes the registry's gauges equal to a sample. The map must not change afterwards. */
    synchronized void show(Map<Series, Double> sample) {
        if (closed) {
            return;
        }
        gauges.forEach((series, gauge) -> {
            if (!sample.containsKey(series)) {
                registry.remove(gauge);
            }
        });
        gauges.keySet().retainAll(sample.keySet());
        values = sample;
        sample.keySet().forEach(series -> gauges.computeIfAbsent(series, this::gauge));
    }

    private Meter gauge(Series series) {
        return Gauge.builder(series.metric().meterName(), () -> values.get(series))
                .description(series.metric().description())
                .tags(common.and(series.tags()))
                .register(registry);
    }

    /** Removes all meters, so that a later node of the same name can register its own. */
    synchronized void close() {
        show(Map.of());
        closed = true;
        permanent.forEach(registry::remove);
    }
}
