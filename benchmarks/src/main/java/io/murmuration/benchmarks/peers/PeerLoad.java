package io.murmuration.benchmarks.peers;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * A closed loop that runs until it is stopped. Unlike {@code ClosedLoop}, it can be sampled while it runs, so a window
 * excludes ramp-up and drain. Thread-safe.
 */
final class PeerLoad {
    private static final Executor AFTER_FAILURE = CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS);

    private final LongFunction<CompletableFuture<Long>> request;
    private final int inFlight;
    private final Recorder nanos = new Recorder(TimeUnit.MINUTES.toNanos(5), 3);
    private final LongAdder failures = new LongAdder();
    private final CountDownLatch drained;
    private volatile String lastFailure = "";
    private volatile boolean stopped;
    /** When the first request that was sent after {@link #markedAt} succeeded. */
    private final CompletableFuture<Long> recoveredAt = new CompletableFuture<>();

    private volatile long markedAt = Long.MAX_VALUE;

    /** The latencies of the requests that succeeded in an interval, and the number that failed. */
    record Sample(Histogram nanos, long failures, String lastFailure) {}

    /** The function sends one request for a key. */
    PeerLoad(LongFunction<CompletableFuture<Long>> request, int inFlight) {
        this.request = request;
        this.inFlight = inFlight;
        drained = new CountDownLatch(inFlight);
    }

    void start() {
        for (int slot = 0; slot < inFlight; slot++) {
            send(32L * slot);
        }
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

    /** Stops sending, and returns whether all requests completed in time. */
    boolean stop(Duration timeout) throws InterruptedException {
        stopped = true;
        return drained.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void send(long number) {
        if (stopped) {
            drained.countDown();
            return;
        }
        long sent = System.nanoTime();
        CompletableFuture<Long> reply;
        try {
            reply = request.apply(number % PeerClient.KEYS);
        } catch (RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Long> unused = reply.whenComplete((value, failure) -> {
            if (failure == null) {
                nanos.recordValue(System.nanoTime() - sent);
                if (sent > markedAt) {
                    recoveredAt.complete(System.nanoTime());
                }
                send(number + 1);
            } else {
                failures.increment();
                lastFailure = failure.toString();
                AFTER_FAILURE.execute(() -> send(number + 1));
            }
        });
    }
}
