package io.murmuration.actor.metrics;

import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;

/** The gauges of one sample. A series that is missing here is removed from the registries. Not thread-safe. */
final class GaugeValues {
    private final Map<Series, Double> values = new HashMap<>();

    record Series(Metric metric, Tags tags) {}

    /** Adds to a series, which starts at 0. {@code labels} alternates names and values. */
    void add(Metric metric, double value, String... labels) {
        values.merge(new Series(metric, Tags.of(labels)), value, Double::sum);
    }

    /** Raises a series to at least this value. */
    void max(Metric metric, double value, String... labels) {
        values.merge(new Series(metric, Tags.of(labels)), value, Math::max);
    }

    Map<Series, Double> asMap() {
        return values;
    }
}
