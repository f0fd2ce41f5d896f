package io.murmuration.examples.wallets.demo;

import io.murmuration.OutcomeUnknownException;
import io.murmuration.examples.support.Attempts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** Repeats requests until their outcome is definite. They must be safe to repeat. Thread-safe. */
final class Retries {
    /** Longer than a failover, through which the client's session retries by itself. */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final Executor LATER = CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS, Runnable::run);

    private final LongAdder unknown = new LongAdder();
    private final LongAdder refused = new LongAdder();

    /** The request receives the timeout of its attempt. */
    <R> CompletableFuture<R> call(Duration firstTimeout, Function<Duration, CompletionStage<R>> request) {
        CompletableFuture<R> result = new CompletableFuture<>();
        attempt(firstTimeout, request, result);
        return result;
    }

    private <R> void attempt(
            Duration timeout, Function<Duration, CompletionStage<R>> request, CompletableFuture<R> result) {
        CompletionStage<R> _ = request.apply(timeout).whenComplete((reply, failure) -> {
            if (failure == null) {
                result.complete(reply);
            } else if (countRetry(cause(failure))) {
                LATER.execute(() -> attempt(TIMEOUT, request, result));
            } else {
                result.completeExceptionally(cause(failure));
            }
        });
    }

    /** Returns false if the failure is final. */
    private boolean countRetry(Throwable failure) {
        if (failure instanceof OutcomeUnknownException && !(failure instanceof OutcomeUnknownException.ReplyLost)) {
            unknown.increment();
            return true;
        } else if (Attempts.isTransientRefusal(failure)) {
            refused.increment();
            return true;
        }
        return false;
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    String summary() {
        return "retries after " + unknown + " unknown outcomes and " + refused + " refusals";
    }
}
