package io.murmuration.benchmarks.peers;

import io.murmuration.benchmarks.measure.OpenLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * A load that runs until it is stopped. Unlike {@code ClosedLoop}, it can be sampled while it runs, so a window
 * excludes ramp-up and drain. Thread-safe.
 */
final class PeerLoad {
    private static final Executor AFTER_FAILURE = CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS);

    private final LongFunction<CompletableFuture<Long>> request;
    private final Recorder nanos = new Recorder(TimeUnit.MINUTES.toNanos(5), 3);
    private final LongAdder failures = new LongAdder();

    /** Has a permit for each closed loop or paced request that has ended. */
    private final Semaphore ended = new Semaphore(0);

    private int begun;
    private volatile String lastFailure = "";
    private volatile boolean stopped;

    /** When the first request that was sent after {@link #markedAt} succeeded. */
    private final CompletableFuture<Long> recoveredAt = new CompletableFuture<>();

    private volatile long markedAt = Long.MAX_VALUE;

    /** The latencies of the requests that succeeded in an interval, and the number that failed. */
    record Sample(Histogram nanos, long failures, String lastFailure) {}

    /** The function sends one request for a key. */
    PeerLoad(LongFunction<CompletableFuture<Long>> request) {
        this.request = request;
    }

    /** Starts this many closed loops. */
    synchronized void start(int inFlight) {
        begun += inFlight;
        for (int slot = 0; slot < inFlight; slot++) {
            loop(32L * slot);
        }
    }

    /** Sends on a fixed schedule for this long, and does not wait for the replies. Latency counts from the due time. */
    synchronized void pace(int perSecond, Duration time) {
        OpenLoop.pace(
                System.nanoTime(),
                perSecond,
                offset -> offset < time.toNanos(),
                due -> send(begun++, due, succeeded -> ended.release()));
    }

    /** Returns what completed since the previous sample. */
    Sample sample() {
        return new Sample(nanos.getIntervalHistogram(), failures.sumThenReset(), lastFailure);
    }

    /** Returns the time at which the first request that is sent from now on succeeds. Call it once. */
    CompletableFuture<Long> nextSuccess() {
        markedAt = System.nanoTime();
        return recoveredAt;
    }

    /** Stops sending, and returns whether all requests completed in time. Call it once. */
    synchronized boolean stop(Duration timeout) throws InterruptedException {
        stopped = true;
        return ended.tryAcquire(begun, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void loop(long number) {
        if (stopped) {
            ended.release();
            return;
        }
        send(number, System.nanoTime(), succeeded -> {
            if (succeeded) {
                loop(number + 1);
            } else {
                AFTER_FAILURE.execute(() -> loop(number + 1));
            }
        });
    }

    private void send(long number, long due, Consumer<Boolean> then) {
        CompletableFuture<Long> reply;
        try {
            reply = request.apply(number % PeerClient.KEYS);
        } catch (RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Long> _ = reply.whenComplete((value, failure) -> {
            if (failure == null) {
                nanos.recordValue(System.nanoTime() - due);
                if (due > markedAt) {
                    recoveredAt.complete(System.nanoTime());
                }
            } else {
                failures.increment();
                lastFailure = failure.toString();
            }
            then.accept(failure == null);
        });
    }
}
