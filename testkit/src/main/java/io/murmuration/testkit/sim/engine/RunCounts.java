package io.murmuration.testkit.sim.engine;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** Counts the passed seeds of a check by what they have exercised. Thread-safe. */
public final class RunCounts {
    private final String subject;
    private final Map<String, Long> counts = new ConcurrentSkipListMap<>();

    public RunCounts(String subject) {
        this.subject = subject;
    }

    public void addIf(boolean happened, Object what) {
        counts.merge(what.toString(), happened ? 1L : 0L, Long::sum);
    }

    public Map<String, Long> all() {
        return Collections.unmodifiableMap(counts);
    }

    @Override
    public String toString() {
        return subject + ": " + counts;
    }
}
