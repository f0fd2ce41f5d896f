package io.murmuration.actor.metrics;

import io.murmuration.persistence.MurmurationStorage;
import io.murmuration.persistence.StorageMonitor;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the embedded storage. The file system is read on another thread, one request at a time, because it may hang.
 * Used by the sampling thread only.
 */
final class StorageProbe {
    private static final Logger LOG = LoggerFactory.getLogger(StorageProbe.class);

    private final StorageMonitor monitor;
    private final Executor executor;
    private CompletableFuture<?> pending = CompletableFuture.completedFuture(null);
    private volatile Optional<StorageMonitor.Usage> usage = Optional.empty();
    private volatile boolean failing;

    StorageProbe(ActorSystem<?> system, Latency fsyncs, Executor executor) {
        this.monitor = MurmurationStorage.get(system).monitor();
        this.executor = executor;
        monitor.onFsync(fsyncs::record);
    }

    /** Returns a future that completes when the data directory has been measured. */
    CompletableFuture<?> ask() {
        if (pending.isDone()) {
            pending = CompletableFuture.runAsync(this::measure, executor);
        }
        return pending;
    }

    private void measure() {
        try {
            usage = monitor.usage();
            failing = false;
        } catch (IOException | RuntimeException failure) {
            usage = Optional.empty();
            if (!failing) {
                LOG.warn("[metrics] cannot measure the data directory ({}); check the disk", failure.toString());
            }
            failing = true;
        }
    }

    void addTo(GaugeValues gauges) {
        usage.ifPresent(disk -> {
            gauges.add(Metric.QUEUE_BYTES, (double) monitor.queuedBytes(), "queue", "journal");
            gauges.add(Metric.DISK_USED_BYTES, (double) disk.journalBytes(), "store", "journal");
            gauges.add(Metric.DISK_USED_BYTES, (double) disk.snapshotBytes(), "store", "snapshots");
            gauges.add(Metric.DISK_FREE_BYTES, (double) disk.freeBytes());
            gauges.add(Metric.DISK_CAPACITY_BYTES, (double) disk.totalBytes());
        });
    }
}
