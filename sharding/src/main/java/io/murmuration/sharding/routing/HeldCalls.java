package io.murmuration.sharding.routing;

import io.murmuration.NotAppliedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The calls that wait while a slot has no route, each until its deadline. Thread-safe. */
final class HeldCalls {
    static final int CALLS_MAX = 10_000;

    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    /** A call that can wait. */
    interface Call {
        /** When it was made ({@code System.nanoTime}). */
        long startedAt();

        long remainingNanos();

        /** Sends it, or fails it if its deadline has passed. Never throws. */
        void release(Route route);

        void fail(Throwable failure);
    }

    private final String group;
    private final Executor executor;
    /** Each call with its timer, which is cancelled by completing it. */
    private final Map<Call, CompletableFuture<Boolean>> calls = new LinkedHashMap<>();

    HeldCalls(String group, Executor executor) {
        this.group = group;
        this.executor = executor;
    }

    /** Holds a call, or returns false if there is no room. */
    synchronized boolean add(Call call) {
        if (calls.size() >= CALLS_MAX) {
            return false;
        }
        CompletableFuture<Boolean> timer = new CompletableFuture<>();
        calls.put(call, timer);
        CompletableFuture<?> unused = timer.thenAccept(due -> {
            if (due) {
                executor.execute(() -> expire(call));
            }
        });
        unused = timer.completeOnTimeout(true, call.remainingNanos(), TimeUnit.NANOSECONDS);
        return true;
    }

    private void expire(Call call) {
        boolean held;
        synchronized (this) {
            held = calls.remove(call) != null;
        }
        if (held) {
            call.fail(timedOut());
        }
    }

    synchronized boolean isEmpty() {
        return calls.isEmpty();
    }

    /** Removes all calls, in the order in which they were made. */
    synchronized List<Call> takeAll() {
        List<Call> all = new ArrayList<>(calls.keySet());
        calls.values().forEach(timer -> timer.complete(false));
        calls.clear();
        all.sort((one, other) -> Long.signum(one.startedAt() - other.startedAt()));
        return all;
    }

    NotAppliedException timedOut() {
        return new NotAppliedException.NoLeader("The request timed out while this node was starting or stopping its"
                + " replica or client of group " + group + ", and was not executed. Retry.");
    }

    NotAppliedException full() {
        return new NotAppliedException.Overloaded(
                CALLS_MAX + " requests are waiting while this node starts or stops its replica or client of group "
                        + group + "; this one was not sent. Retry in " + RETRY_AFTER.toMillis() + " ms.",
                RETRY_AFTER);
    }
}
