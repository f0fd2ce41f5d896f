package io.murmuration.testkit.sim.flow;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** Counts the passed seeds of {@link FlowCheck} by what they have exercised. Thread-safe. */
public final class FlowCounts {
    private final Map<String, Long> counts = new ConcurrentSkipListMap<>();

    void addIf(boolean happened, Object what) {
        counts.merge(what.toString(), happened ? 1L : 0L, Long::sum);
    }

    public Map<String, Long> all() {
        return Collections.unmodifiableMap(counts);
    }

    @Override
    public String toString() {
        return "Flow control: " + counts;
    }
}
