package io.murmuration.sharding.routing;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One wait for a query, across the routes of its group. Like an admin request, it does not hold up a switch, which
 * repeats it. It also outlasts the moments without any route while an operator erases a replica, which a short request
 * rarely meets and every parked wait does. Thread-safe.
 */
final class RoutedWait<R> {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How many attempts in a row may find the group closed. */
    private static final int ATTEMPTS_MAX = 100;

    /** An attempt that lasts this long has had a working route. */
    private static final long WORKED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RouteSwitch routes;
    private final Scheduler scheduler;
    private final BiFunction<GroupClient, Duration, CompletionStage<R>> request;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private volatile @Nullable CompletableFuture<R> current;

    private RoutedWait(
            RouteSwitch routes, Scheduler scheduler, BiFunction<GroupClient, Duration, CompletionStage<R>> request) {
        this.routes = routes;
        this.scheduler = scheduler;
        this.request = request;
    }

    /** Returns a future whose cancellation cancels the stage of the latest request. */
    static <R> CompletableFuture<R> start(
            RouteSwitch routes,
            Scheduler scheduler,
            Duration timeout,
            BiFunction<GroupClient, Duration, CompletionStage<R>> request) {
        RoutedWait<R> wait = new RoutedWait<>(routes, scheduler, request);
        var _ = wait.result.whenComplete((value, failure) -> wait.cancelIfEnded());
        wait.attempt(timeout, 1);
        return wait.result;
    }

    private void attempt(Duration timeout, int number) {
        long began = scheduler.nanos();
        var _ = routes.submit(timeout, true, this::send).whenComplete((value, failure) -> {
            long lasted = scheduler.nanos() - began;
            Duration left = timeout.minusNanos(lasted + PAUSE_NANOS);
            int next = lasted > WORKED_NANOS ? 1 : number + 1;
            if (failure == null) {
                result.complete(value);
            } else if (isTemporary(failure) && next <= ATTEMPTS_MAX && left.compareTo(Duration.ZERO) > 0) {
                var unusedCancel = scheduler.schedule(PAUSE_NANOS, () -> attempt(left, next));
            } else if (isTemporary(failure) && next <= ATTEMPTS_MAX) {
                // No attempt fits any more, and Closed would tell the caller that the service has stopped.
                var timedOut = new NotAppliedException.NoLeader(
                        "The wait timed out while this node changed its route to the group. Retry. "
                                + failure.getMessage());
                var unusedCancel = scheduler.schedule(
                        Math.max(0, left.toNanos() + PAUSE_NANOS), () -> result.completeExceptionally(timedOut));
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    private boolean isTemporary(Throwable failure) {
        return failure instanceof NotAppliedException.Closed && !routes.isClosed() && !result.isDone();
    }

    private CompletionStage<R> send(GroupClient client, Duration left) {
        CompletableFuture<R> sent = request.apply(client, left).toCompletableFuture();
        current = sent;
        cancelIfEnded();
        return sent;
    }

    private void cancelIfEnded() {
        CompletableFuture<R> sent = current;
        if (sent != null && result.isDone()) {
            sent.cancel(false);
        }
    }
}
