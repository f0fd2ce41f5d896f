package io.murmuration.spi;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records an application's calls in the registry of {@link io.murmuration.Murmuration#observeWith}. Thread-safe. Do not
 * implement it.
 */
public interface CallObserver {
    /**
     * Makes a call within an observation, which is a child of the calling thread's current one.
     *
     * @param operation the name of the method that the application called
     * @param group the name of the group or service
     * @param request the command or query, of which only the class is recorded, or null
     * @param call makes the call, at once and on this thread
     * @param <R> the type of the reply
     * @return a stage with the same result, which completes after the observation has stopped
     */
    <R> CompletionStage<R> observe(
            String operation, String group, @Nullable Object request, Supplier<CompletionStage<R>> call);

    /**
     * Observes a wait like a call. The wait is cancelled when the result completes in any way, as by {@code orTimeout}.
     *
     * @param operation the name of the method that the application called
     * @param group the name of the group or service
     * @param query the query
     * @param wait starts the wait, at once and on this thread
     * @param <R> the type of the answer
     * @return a future with the same result
     */
    default <R> CompletableFuture<R> observeWait(
            String operation, String group, @Nullable Object query, Supplier<CompletableFuture<R>> wait) {
        CompletableFuture<CompletableFuture<R>> started = new CompletableFuture<>();
        CompletableFuture<R> result = observe(operation, group, query, () -> {
                    CompletableFuture<R> inner = wait.get();
                    started.complete(inner);
                    return inner;
                })
                .toCompletableFuture();
        var _ = result.whenComplete((answer, failure) -> started.join().cancel(false));
        return result;
    }
}
