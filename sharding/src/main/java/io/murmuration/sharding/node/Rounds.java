package io.murmuration.sharding.node;

import io.murmuration.sharding.routing.Scheduler;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs asynchronous rounds one after another, each after a pause or when it is woken. Thread-safe. */
final class Rounds {
    /** The pause between rounds that follow each other at once. It lets one report cover a burst of changes. */
    private static final long PAUSE_MIN_NANOS = Duration.ofMillis(25).toNanos();

    private final Scheduler scheduler;
    private final Supplier<CompletionStage<Duration>> round;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean stopped;

    // Guarded by this.
    private boolean woken;
    private int steps;

    /** Ends the current pause, if there is one that may end early. */
    private @Nullable CompletableFuture<Void> pause;

    /** @param round runs a round, and returns the longest pause until the next one; it must not fail */
    Rounds(Scheduler scheduler, Supplier<CompletionStage<Duration>> round) {
        this.scheduler = scheduler;
        this.round = round;
    }

    void start() {
        run(CompletableFuture.completedFuture(null));
    }

    private void run(CompletionStage<Void> due) {
        var _ = then(due, now -> {
                    synchronized (this) {
                        woken = false;
                        pause = null;
                    }
                    return round.get();
                })
                .whenComplete((longest, failure) -> {
                    if (!stopped) {
                        long rest = failure == null ? longest.toNanos() - PAUSE_MIN_NANOS : 0;
                        scheduler.schedule(PAUSE_MIN_NANOS, () -> sleep(rest));
                    }
                });
    }

    private void sleep(long nanos) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        boolean atOnce;
        synchronized (this) {
            atOnce = woken || nanos <= 0;
            pause = due;
        }
        if (atOnce) {
            due.complete(null);
        }
        run(atOnce ? due : due.thenRun(scheduler.schedule(nanos, () -> due.complete(null))));
    }

    /** Continues a round on the scheduler after a stage, unless the rounds have been stopped by then. */
    <T, R> CompletionStage<R> then(CompletionStage<T> stage, Function<T, CompletionStage<R>> step) {
        return stage.thenComposeAsync(
                value -> {
                    synchronized (this) {
                        if (stopped) {
                            throw new CancellationException();
                        }
                        steps++;
                    }
                    try {
                        return step.apply(value);
                    } finally {
                        leaveStep();
                    }
                },
                scheduler);
    }

    private void leaveStep() {
        boolean last;
        synchronized (this) {
            last = --steps == 0 && stopped;
        }
        if (last) {
            ended.complete(null);
        }
    }

    /** Shortens the current or the next pause. */
    void wakeUp() {
        CompletableFuture<Void> current;
        synchronized (this) {
            woken = true;
            current = pause;
        }
        if (current != null) {
            current.complete(null);
        }
    }

    boolean isStopped() {
        return stopped;
    }

    /** Completes once no step runs or will run. It does not wait for the requests of the last one. */
    CompletionStage<Void> stop() {
        synchronized (this) {
            stopped = true;
            steps++;
        }
        leaveStep();
        wakeUp();
        return ended;
    }
}
