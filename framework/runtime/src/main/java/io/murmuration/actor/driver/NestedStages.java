package io.murmuration.actor.driver;

import io.murmuration.actor.ScalaFutures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Awaits a handler's stage, and each stage or future that it completes with. {@code thenApply} in place of
 * {@code thenCompose} compiles, and must not make an effect count as done. Thread-safe.
 */
public final class NestedStages {
    private static final int DEPTH_MAX = 64;
    private static final long POLL_MILLIS_MAX = 100;

    private final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
    private final Executor executor;
    private volatile @Nullable Object awaited;

    private NestedStages(Executor executor) {
        this.executor = executor;
    }

    /**
     * Returns a future of the innermost value. Cancelling it cancels whatever is being awaited.
     *
     * @param executor polls a future that takes no callback, and continues after one of Pekko's
     */
    public static CompletableFuture<@Nullable Object> flatten(CompletionStage<?> stage, Executor executor) {
        NestedStages stages = new NestedStages(executor);
        var _ = stages.result.whenComplete((value, failure) -> stages.passOnCancellation());
        stages.await(stage, 0);
        return stages.result;
    }

    private void passOnCancellation() {
        if (result.isCancelled() && awaited instanceof Future<?> future) {
            future.cancel(true);
        }
    }

    private void await(@Nullable Object value, int depth) {
        try {
            CompletionStage<?> stage = value instanceof CompletionStage<?> own ? own : ScalaFutures.asStage(value);
            if (stage == null && !(value instanceof Future)) {
                result.complete(value);
                return;
            }
            if (depth == DEPTH_MAX) {
                throw new IllegalStateException("The handler's stages are nested more than " + DEPTH_MAX + " deep.");
            }
            awaited = value;
            passOnCancellation();
            if (stage != null) {
                BiConsumer<@Nullable Object, @Nullable Throwable> next = (inner, failure) -> {
                    if (failure == null) {
                        await(inner, depth + 1);
                    } else {
                        result.completeExceptionally(failure);
                    }
                };
                var _ = ScalaFutures.isConverted(stage)
                        ? stage.whenCompleteAsync(next, executor)
                        : stage.whenComplete(next);
            } else if (value instanceof Future<?> future) {
                poll(future, depth, 1);
            }
        } catch (Throwable thrown) {
            result.completeExceptionally(thrown);
        }
    }

    /** Waiting in {@code get} would hold a thread for each effect that hangs. */
    private void poll(Future<?> future, int depth, long pauseMillis) {
        try {
            if (future.isDone()) {
                await(future.get(), depth + 1);
            } else if (!result.isDone()) {
                CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS, executor)
                        .execute(() -> poll(future, depth, Math.min(2 * pauseMillis, POLL_MILLIS_MAX)));
            }
        } catch (Throwable thrown) {
            result.completeExceptionally(
                    thrown instanceof ExecutionException && thrown.getCause() != null ? thrown.getCause() : thrown);
        }
    }
}
