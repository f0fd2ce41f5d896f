package io.murmuration.actor.metrics;

import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes durations to one timer in each bound registry. Thread-safe. */
final class Latency {
    private static final Logger LOG = LoggerFactory.getLogger(Latency.class);

    private final List<Timer> timers = new CopyOnWriteArrayList<>();

    void add(Timer timer) {
        timers.add(timer);
    }

    /** Never throws: it runs on the journal's writer thread and before a caller's stage is completed. */
    void record(long nanos) {
        for (Timer timer : timers) {
            try {
                timer.record(nanos, TimeUnit.NANOSECONDS);
            } catch (RuntimeException | LinkageError failure) {
                drop(timer, failure);
            }
        }
    }

    private void drop(Timer timer, Throwable failure) {
        timers.remove(timer);
        LOG.warn(
                "[metrics] {} is no longer recorded (its registry failed); fix that and restart the node",
                timer.getId().getName(),
                failure);
    }
}
