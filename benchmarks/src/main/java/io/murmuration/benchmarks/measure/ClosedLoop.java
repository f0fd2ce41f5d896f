package io.murmuration.benchmarks.measure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Keeps a fixed number of requests in flight: each reply triggers the next request. Thread-safe. */
public final class ClosedLoop {
    private static final Executor LATER = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

    private final Supplier<CompletionStage<?>> request;
    private final Recorder recorder = new Recorder();

    public ClosedLoop(Supplier<CompletionStage<?>> request) {
        this.request = request;
    }

    public CompletionStage<Recorder.Measured> run(int outstanding, Duration time) {
        long end = recorder.start() + time.toNanos();
        List<CompletableFuture<Void>> loops = new ArrayList<>();
        for (int i = 0; i < outstanding; i++) {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            next(end, ended);
            loops.add(ended);
        }
        return CompletableFuture.allOf(loops.toArray(CompletableFuture[]::new)).thenApply(all -> recorder.measured());
    }

    private void next(long end, CompletableFuture<Void> ended) {
        long asked = System.nanoTime();
        if (asked >= end) {
            ended.complete(null);
            return;
        }
        CompletionStage<?> _ = request.get().whenComplete((answer, failed) -> {
            if (failed == null) {
                recorder.answered(asked);
                next(end, ended);
            } else {
                recorder.failed(failed);
                // Rejections are immediate, so without a delay the loop would spin on them.
                LATER.execute(() -> next(end, ended));
            }
        });
    }
}
