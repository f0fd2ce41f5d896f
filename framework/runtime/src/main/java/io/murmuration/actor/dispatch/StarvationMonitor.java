package io.murmuration.actor.dispatch;

import io.murmuration.core.model.time.LostTime;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the {@link LostTime} that a node's groups share, adds the delays of Pekko's scheduler to it, and logs when the
 * node is starved. Thread-safe.
 */
public final class StarvationMonitor implements Extension {
    private static final Logger LOG = LoggerFactory.getLogger(StarvationMonitor.class);

    /** As often as the scheduler can, which wakes no further thread. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(1);

    /** How late a node may be that is merely busy: a turn of its loop, and a short garbage collection. */
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private static final long SAMPLE_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARN_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LostTime lost;
    private final Executor logging;
    private volatile @Nullable String problem;

    // Accessed only by the scheduler's thread.
    private final StarvationReport report = new StarvationReport();
    private long checkedAt = System.nanoTime();
    private long sampledAt = checkedAt;
    private long warnedAt = checkedAt - WARN_EVERY_NANOS;

    private StarvationMonitor(ActorSystem<?> system) {
        // A timer's delay is rounded up to a tick, and begins at the next one.
        long tick = system.settings().config().getDuration("pekko.scheduler.tick-duration", TimeUnit.NANOSECONDS);
        this.lost = new LostTime(2 * tick + BUSY_NANOS);
        this.logging = task -> CompletionDispatcher.threads(system).execute(task);
    }

    /** Returns the node's instance. */
    public static StarvationMonitor of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE);
    }

    public LostTime lostTime() {
        return lost;
    }

    /** The cause and the remedy while this node is starved, otherwise null. */
    public @Nullable String problem() {
        return problem;
    }

    private void check() {
        long now = System.nanoTime();
        lost.record(checkedAt, now);
        checkedAt = now;
        if (now - sampledAt < SAMPLE_EVERY_NANOS || !report.needsSample(lost.nanos(now))) {
            return;
        }
        sampledAt = now;
        String found = report.sample(new StarvationReport.Sample(now, lost.nanos(now), cpuNanos(), gcNanos()));
        problem = found;
        if (found != null && now - warnedAt >= WARN_EVERY_NANOS) {
            warnedAt = now;
            // An appender that blocks must not stop the scheduler.
            logging.execute(() -> LOG.warn(found));
        }
    }

    private static long cpuNanos() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .map(Duration::toNanos)
                .orElse(-1L);
    }

    /** ZGC and Shenandoah report their concurrent work as cycles, beside their pauses. */
    private static long gcNanos() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith("Cycles"))
                .mapToLong(collector -> TimeUnit.MILLISECONDS.toNanos(Math.max(0, collector.getCollectionTime())))
                .sum();
    }

    private static final class Id extends ExtensionId<StarvationMonitor> {
        private static final Id INSTANCE = new Id();

        @Override
        public StarvationMonitor createExtension(ActorSystem<?> system) {
            StarvationMonitor monitor = new StarvationMonitor(system);
            // The checks end with the scheduler.
            var _ = StallChecks.schedule(system.classicSystem().scheduler(), CHECK_INTERVAL, monitor::check);
            return monitor;
        }
    }
}
