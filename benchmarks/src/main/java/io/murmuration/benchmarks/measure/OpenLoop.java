package io.murmuration.benchmarks.measure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Sends requests on a fixed schedule, without waiting for replies. Latency counts from a request's due time, which
 * avoids coordinated omission. Thread-safe.
 */
public final class OpenLoop {
    /** Requests due in the same millisecond are sent together, because a wake-up costs more than a request. */
    private static final long TICK = 1_000_000;

    private final Supplier<CompletionStage<?>> request;
    private final Recorder recorder = new Recorder();
    /** Requests in flight, plus one for the loop itself. */
    private final AtomicLong open = new AtomicLong(1);

    private final CompletableFuture<Recorder.Measured> ended = new CompletableFuture<>();

    public OpenLoop(Supplier<CompletionStage<?>> request) {
        this.request = request;
    }

    /** Starts the loop on its own thread. */
    public CompletionStage<Recorder.Measured> run(long perSecond, Duration time) {
        Thread thread = new Thread(() -> ask(perSecond, time.toNanos()), "open-loop");
        thread.setDaemon(true);
        thread.start();
        return ended;
    }

    private void ask(long perSecond, long nanos) {
        try {
            pace(recorder.start(), perSecond, offset -> offset < nanos, due -> {
                open.incrementAndGet();
                CompletionStage<?> _ = request.get().whenComplete((answer, failed) -> {
                    if (failed == null) {
                        recorder.answered(due);
                    } else {
                        recorder.failed(failed);
                    }
                    end();
                });
            });
            end();
        } catch (RuntimeException e) {
            ended.completeExceptionally(e);
        }
    }

    /** Passes each due time to {@code send} when it has come, while {@code more} accepts its offset from the start. */
    public static void pace(long start, long perSecond, LongPredicate more, LongConsumer send) {
        double apart = 1e9 / perSecond;
        for (long number = 0; more.test((long) (number * apart)); number++) {
            long due = start + (long) (number * apart) / TICK * TICK;
            for (long early = due - System.nanoTime(); early > 0; early = due - System.nanoTime()) {
                LockSupport.parkNanos(early);
            }
            send.accept(due);
        }
    }

    private void end() {
        if (open.decrementAndGet() == 0) {
            ended.complete(recorder.measured());
        }
    }
}
