package io.murmuration.sharding.routing;

import io.murmuration.NotAppliedException;
import io.murmuration.machine.internal.RefusalCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The calls that wait while a slot has no route, each until its deadline. Thread-safe. */
final class HeldCalls {
    static final int CALLS_MAX = 10_000;

    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    /** A call that can wait. */
    interface Call {
        /** When it was made ({@link Scheduler#nanos}). */
        long startedAt();

        long remainingNanos();

        /** Sends it, or fails it if its deadline has passed. Never throws. */
        void release(Route route);

        void fail(Throwable failure);
    }

    private final String group;
    private final Scheduler scheduler;
    /** Each call with the action that cancels its timer. */
    private final Map<Call, Runnable> calls = new LinkedHashMap<>();

    HeldCalls(String group, Scheduler scheduler) {
        this.group = group;
        this.scheduler = scheduler;
    }

    /** Holds a call, or returns false if there is no room. */
    synchronized boolean add(Call call) {
        if (calls.size() >= CALLS_MAX) {
            return false;
        }
        calls.put(call, scheduler.schedule(call.remainingNanos(), () -> expire(call)));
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
        calls.values().forEach(Runnable::run);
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
                RefusalCause.ROUTE_CHANGING.reason(CALLS_MAX
                        + " requests are waiting while this node starts or stops its replica or client of group "
                        + group + "; this one was not sent. Retry in " + RETRY_AFTER.toMillis() + " ms."),
                RETRY_AFTER);
    }
}
