package io.murmuration.sharding.routing;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.machine.Query;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a group's calls on the current {@link Route}, and holds them while there is none. It resubmits those that an
 * old route certainly did not execute. Switches run one at a time, in the order of their requests. Thread-safe.
 */
final class RouteSwitch {
    /** Caps a timeout, because monotonic times are compared by their difference. */
    private static final long TIMEOUT_MAX_NANOS = TimeUnit.DAYS.toNanos(365);

    /** How often a call is resubmitted, so that it fails if every new route is closed too. */
    private static final int RESUBMISSIONS_MAX = 8;

    /** How many batches of held calls are sent before new calls may overtake them. */
    private static final int BATCHES_MAX = 16;

    private final String name;
    private final Scheduler scheduler;
    private final Supplier<@Nullable GroupClient> replica;
    private final Supplier<GroupClient> startClient;
    private final HeldCalls held;

    // All written under this object's lock.
    /** Null while calls are held. */
    private volatile @Nullable Route route;
    /** Null if no switch is running or waiting. */
    private @Nullable CompletableFuture<Void> lastSwitch;

    private volatile @Nullable String closedBecause;

    RouteSwitch(
            String name,
            Scheduler scheduler,
            Supplier<@Nullable GroupClient> replica,
            Supplier<GroupClient> startClient) {
        this.name = name;
        this.scheduler = scheduler;
        this.replica = replica;
        this.startClient = startClient;
        this.held = new HeldCalls(name, scheduler);
    }

    <R> CompletionStage<R> submit(
            Duration timeout, boolean admin, BiFunction<GroupClient, Duration, CompletionStage<R>> request) {
        return submit(new RoutedCall<>(timeout, request, admin), timeout);
    }

    /** Only a query is cancelled with its result, because a switch must wait for a command that may take effect. */
    <R> CompletableFuture<R> query(Query<R> query, Duration timeout) {
        RoutedCall<R> call = new RoutedCall<>(timeout, (client, left) -> client.query(query, left), false);
        call.cancellable = true;
        return submit(call, timeout);
    }

    private <R> CompletableFuture<R> submit(RoutedCall<R> call, Duration timeout) {
        Route current = route;
        if (current != null && current.enter()) {
            call.send(current, timeout);
        } else {
            hold(call);
        }
        return call.result;
    }

    boolean isClosed() {
        return closedBecause != null;
    }

    private void hold(RoutedCall<?> call) {
        Route current;
        Throwable refusal = null;
        boolean idle;
        synchronized (this) {
            current = route;
            idle = lastSwitch == null;
            if (closedBecause != null) {
                refusal = new NotAppliedException.Closed(closedBecause);
            } else if (current == null && !held.add(call)) {
                refusal = held.full();
            }
        }
        if (refusal != null) {
            call.fail(refusal);
        } else if (current != null) {
            call.release(current);
        } else if (idle) {
            requestRoute();
        }
    }

    private void requestRoute() {
        var _ = enqueue(() -> CompletableFuture.completedFuture(null));
    }

    /** Runs a switch after all earlier ones, unless this is closed by then. */
    <T> CompletionStage<T> run(Supplier<CompletionStage<T>> step) {
        return enqueue(() -> {
            String why = closedBecause;
            return why == null ? step.get() : CompletableFuture.failedFuture(new NotAppliedException.Closed(why));
        });
    }

    /** Fails held and later calls, and runs a last switch, which receives the former route. */
    CompletionStage<Void> close(String why, Function<@Nullable Route, CompletionStage<Void>> step) {
        synchronized (this) {
            closedBecause = Objects.requireNonNullElse(closedBecause, why);
        }
        Route last = detach();
        held.takeAll().forEach(call -> call.fail(new NotAppliedException.Closed(why)));
        return enqueue(() -> step.apply(last));
    }

    /** Runs a step after all earlier ones, and then gives the held calls a route. */
    private <T> CompletionStage<T> enqueue(Supplier<CompletionStage<T>> step) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> previous;
        synchronized (this) {
            previous = lastSwitch == null ? CompletableFuture.completedFuture(null) : lastSwitch;
            lastSwitch = ended;
        }
        var _ = previous.thenComposeAsync(done -> step.get(), scheduler)
                .whenCompleteAsync(
                        (value, failure) -> {
                            endSwitch(ended);
                            if (failure == null) {
                                result.complete(value);
                            } else {
                                result.completeExceptionally(cause(failure));
                            }
                        },
                        scheduler);
        return result;
    }

    @SuppressWarnings("ReferenceEquality") // each switch has its own future
    private void endSwitch(CompletableFuture<Void> ended) {
        try {
            reopen(ended);
        } catch (IllegalStateException stopping) {
            held.takeAll()
                    .forEach(call -> call.fail(new NotAppliedException.Closed(
                            "Group " + name + " is not available on this node: " + stopping.getMessage())));
        } catch (RuntimeException | Error failure) {
            held.takeAll().forEach(call -> call.fail(failure));
        }
        boolean again;
        synchronized (this) {
            lastSwitch = lastSwitch == ended ? null : lastSwitch;
            again = lastSwitch == null && !held.isEmpty();
        }
        if (again) {
            requestRoute();
        }
        ended.complete(null);
    }

    /** Publishes the replica. A client is created only if calls wait and no later switch may start a replica. */
    @SuppressWarnings("ReferenceEquality") // each switch has its own future
    private void reopen(CompletableFuture<Void> ending) {
        GroupClient target = replica.get();
        synchronized (this) {
            if (closedBecause != null
                    || route != null
                    || (target == null && (held.isEmpty() || lastSwitch != ending))) {
                return;
            }
        }
        Route next = new Route(target != null ? target : startClient.get());
        boolean last = false;
        for (int batch = 1; !last; batch++) {
            List<HeldCalls.Call> calls;
            synchronized (this) {
                calls = held.takeAll();
                last = calls.isEmpty() || batch == BATCHES_MAX;
                route = last && closedBecause == null && !next.isRetired() ? next : null;
            }
            calls.forEach(call -> call.release(next));
        }
    }

    /** Holds new calls, and returns the route that they have used so far. */
    @Nullable
    Route detach() {
        synchronized (this) {
            Route former = route;
            if (former != null) {
                abandon(former);
            }
            return former;
        }
    }

    private void abandon(Route former) {
        synchronized (this) {
            route = route == former ? null : route;
        }
        former.retire();
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** One request, across all its submissions. */
    private final class RoutedCall<R> implements HeldCalls.Call {
        private final CompletableFuture<R> result = new CompletableFuture<>();
        private final long startedAt = scheduler.nanos();
        private final long timeoutNanos;
        private final BiFunction<GroupClient, Duration, CompletionStage<R>> request;
        /** An admin request is idempotent and may take minutes, so a switch repeats it instead of waiting for it. */
        private final boolean admin;

        private boolean cancellable;
        private int resubmissions;
        /** The failure of an interrupted admin request, which a later refusal must not hide. */
        private @Nullable Throwable unknown;

        RoutedCall(Duration timeout, BiFunction<GroupClient, Duration, CompletionStage<R>> request, boolean admin) {
            if (timeout.isNegative() || timeout.isZero()) {
                throw new IllegalArgumentException("A timeout must be positive, but is " + timeout + ".");
            }
            this.timeoutNanos = Math.min(TimeUnit.NANOSECONDS.convert(timeout), TIMEOUT_MAX_NANOS);
            this.request = request;
            this.admin = admin;
        }

        @Override
        public long startedAt() {
            return startedAt;
        }

        @Override
        public long remainingNanos() {
            return timeoutNanos - (scheduler.nanos() - startedAt);
        }

        @Override
        public void release(Route next) {
            long left = remainingNanos();
            if (left <= 0 || (cancellable && result.isDone())) {
                fail(held.timedOut());
            } else if (next.enter()) {
                send(next, Duration.ofNanos(left));
            } else {
                hold(this);
            }
        }

        /** The route has counted this call. */
        void send(Route entered, Duration timeout) {
            CompletionStage<R> stage;
            try {
                stage = request.apply(entered.client(), timeout);
            } catch (RuntimeException | Error thrown) {
                stage = CompletableFuture.failedFuture(thrown);
            }
            if (admin) {
                entered.leave();
            }
            var unused = stage.whenComplete((reply, failure) -> ended(entered, reply, failure));
            if (cancellable) {
                CompletableFuture<R> sent = stage.toCompletableFuture();
                unused = result.whenComplete((reply, failure) -> sent.cancel(false));
            }
        }

        private void ended(Route used, R reply, @Nullable Throwable failure) {
            Throwable cause = failure == null ? null : cause(failure);
            boolean again = cause != null && isInterrupted(used, cause);
            if (again) {
                // Before leaving, so that a switch finds this call among the held ones.
                abandon(used);
                hold(this);
            }
            if (!admin) {
                used.leave();
            }
            if (cause == null) {
                result.complete(reply);
            } else if (!again) {
                fail(cause);
            }
        }

        @SuppressWarnings("ReferenceEquality") // another object is another replica
        private boolean isInterrupted(Route used, Throwable cause) {
            if (admin && cause instanceof OutcomeUnknownException && used.isRetired()) {
                unknown = cause;
            } else if (!(cause instanceof NotAppliedException.Closed)
                    || (!used.isRetired() && replica.get() == used.client())) {
                return false;
            }
            return ++resubmissions <= RESUBMISSIONS_MAX;
        }

        @Override
        public void fail(Throwable failure) {
            result.completeExceptionally(unknown != null && failure instanceof NotAppliedException ? unknown : failure);
        }
    }
}
