package io.murmuration.actor.metrics;

import io.micrometer.core.instrument.Tags;
import java.util.concurrent.atomic.LongAdder;

/** A node's counters and latencies. They cover all groups and outlive them, so no counter decreases. Thread-safe. */
final class NodeRecorder {
    final boolean enabled;
    final RequestRecorder asks;
    final RequestRecorder linearizableReads;
    final RequestRecorder localReads;
    final LongAdder committed = new LongAdder();
    final LongAdder applied = new LongAdder();
    final LongAdder elections = new LongAdder();
    final LongAdder leaderChanges = new LongAdder();
    final LongAdder replicaFailures = new LongAdder();
    final LongAdder snapshotsTaken = new LongAdder();
    final LongAdder snapshotsReceived = new LongAdder();
    final LongAdder snapshotsFailed = new LongAdder();
    final LongAdder timersFired = new LongAdder();
    final LongAdder effectAttempts = new LongAdder();
    final LongAdder effectFailures = new LongAdder();
    final LongAdder foldExceptions = new LongAdder();
    final LongAdder logReadBytes = new LongAdder();
    final Latency journalWrites = new Latency();
    final Latency fsyncs = new Latency();

    NodeRecorder(boolean enabled) {
        this.enabled = enabled;
        this.asks = new RequestRecorder(enabled);
        this.linearizableReads = new RequestRecorder(enabled);
        this.localReads = new RequestRecorder(enabled);
    }

    /** Registers all counters and timers. Counters start at their current values. */
    void registerWith(BoundRegistry registry) {
        register(registry, asks, Metric.ASKS, Metric.ASK_DURATION, Tags.empty());
        register(
                registry,
                linearizableReads,
                Metric.READS,
                Metric.READ_DURATION,
                Tags.of("consistency", "linearizable"));
        register(registry, localReads, Metric.READS, Metric.READ_DURATION, Tags.of("consistency", "local"));
        registry.counter(Metric.ENTRIES_COMMITTED, Tags.empty(), committed);
        registry.counter(Metric.ENTRIES_APPLIED, Tags.empty(), applied);
        registry.counter(Metric.ELECTIONS, Tags.empty(), elections);
        registry.counter(Metric.LEADER_CHANGES, Tags.empty(), leaderChanges);
        registry.counter(Metric.REPLICA_FAILURES, Tags.empty(), replicaFailures);
        registry.counter(Metric.SNAPSHOTS, Tags.of("result", "taken"), snapshotsTaken);
        registry.counter(Metric.SNAPSHOTS, Tags.of("result", "received"), snapshotsReceived);
        registry.counter(Metric.SNAPSHOTS, Tags.of("result", "failed"), snapshotsFailed);
        registry.counter(Metric.TIMERS_FIRED, Tags.empty(), timersFired);
        registry.counter(Metric.EFFECT_ATTEMPTS, Tags.empty(), effectAttempts);
        registry.counter(Metric.EFFECT_FAILURES, Tags.empty(), effectFailures);
        registry.counter(Metric.FOLD_EXCEPTIONS, Tags.empty(), foldExceptions);
        registry.counter(Metric.LOG_READ_BYTES, Tags.empty(), logReadBytes);
        journalWrites.add(registry.timer(Metric.JOURNAL_WRITE_DURATION, Tags.empty()));
        fsyncs.add(registry.timer(Metric.FSYNC_DURATION, Tags.empty()));
    }

    private static void register(
            BoundRegistry registry, RequestRecorder requests, Metric outcomes, Metric duration, Tags tags) {
        for (RequestOutcome outcome : RequestOutcome.values()) {
            registry.counter(outcomes, tags.and("outcome", Metric.label(outcome)), requests.counter(outcome));
        }
        requests.latency().add(registry.timer(duration, tags));
    }
}
