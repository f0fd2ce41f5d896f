package io.murmuration.actor.metrics;

import io.murmuration.actor.dispatch.PendingResult;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts and times one kind of request, for all groups of a node. Every request is counted. Updating a Micrometer timer
 * costs a tenth of a read, so beyond {@link #TIMED_PER_SECOND} only a random sample is timed. Thread-safe.
 */
public final class RequestRecorder implements RequestObserver {
    static final int TIMED_PER_SECOND = 10_000;
    static final int SAMPLE_ONE_IN = 64;

    private static final long SECOND_NANOS = 1_000_000_000;

    private final boolean enabled;
    private final Map<RequestOutcome, LongAdder> outcomes = new EnumMap<>(RequestOutcome.class);
    private final LongAdder succeeded;
    private final Latency latency = new Latency();
    private final PendingResult.Observer untimed = this::count;

    // Not synchronized: a lost update only changes how many requests are timed.
    private long secondBegan = System.nanoTime();
    private int timedThisSecond;

    RequestRecorder(boolean enabled) {
        this.enabled = enabled;
        for (RequestOutcome outcome : RequestOutcome.values()) {
            outcomes.put(outcome, new LongAdder());
        }
        succeeded = counter(RequestOutcome.OK);
    }

    @Override
    public void observe(PendingResult result, long askedAt) {
        PendingResult.Observer observer = observer(askedAt);
        if (observer != null) {
            result.observeWith(observer);
        }
    }

    /** Returns what records the completion of a request, or null if metrics are off. */
    PendingResult.@Nullable Observer observer(long askedAt) {
        if (!enabled) {
            return null;
        }
        return shouldTime(askedAt) ? failure -> countAndTime(failure, askedAt) : untimed;
    }

    @Override
    public void refused(Throwable failure) {
        if (enabled) {
            count(failure);
        }
    }

    private boolean shouldTime(long askedAt) {
        if (askedAt - secondBegan >= SECOND_NANOS) {
            secondBegan = askedAt;
            timedThisSecond = 0;
        }
        if (timedThisSecond < TIMED_PER_SECOND) {
            timedThisSecond++;
            return true;
        }
        return ThreadLocalRandom.current().nextInt(SAMPLE_ONE_IN) == 0;
    }

    private void count(@Nullable Throwable failure) {
        LongAdder counter = failure == null ? succeeded : counter(RequestOutcome.of(failure));
        counter.increment();
    }

    private void countAndTime(@Nullable Throwable failure, long askedAt) {
        RequestOutcome outcome = RequestOutcome.of(failure);
        counter(outcome).increment();
        if (!outcome.isRefusal()) {
            latency.record(System.nanoTime() - askedAt);
        }
    }

    LongAdder counter(RequestOutcome outcome) {
        return Objects.requireNonNull(outcomes.get(outcome));
    }

    Latency latency() {
        return latency;
    }
}
