package io.murmuration.actor.wait;

import io.murmuration.NotAppliedException;
import io.murmuration.Versioned;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.core.wait.Answer;
import io.murmuration.core.wait.Waiter;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.RefusalCause;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A call of {@code await} or {@code awaitChange} on this node. Its condition is application code, so it runs on the
 * callers' threads, for one answer at a time. A condition that is slow skips to the latest answer.
 */
final class CallerWaiter extends Waiter {
    /** The estimated cost of passing an answer to the callers' threads. */
    private static final long OFFER_COST_NANOS = 1_500;

    private final WaitDriver driver;
    private final @Nullable Predicate<Object> condition;
    private final @Nullable String version;
    private final long timeoutMillis;
    private final Class<?> queryType;
    private final AtomicBoolean left = new AtomicBoolean();

    /** The latest answer, from its arrival until the condition has refused it. */
    private final AtomicReference<@Nullable Answer> untested = new AtomicReference<>();

    /** Replaced once it has its copy of an answer, because the Gateway keeps this waiter a little longer. */
    private volatile CompletableFuture<Object> result;

    private boolean answered;

    CallerWaiter(WaitDriver driver, GatewayMessage.Await call) {
        super(call.query(), call.deadline(), call.version() != null, false, call.partition());
        this.driver = driver;
        this.condition = call.condition();
        this.queryType = call.outcome().request();
        this.version = call.version();
        this.timeoutMillis = (call.deadline() - call.askedAt()) / 1_000_000;
        this.result = call.outcome().stage().toCompletableFuture();
    }

    /** Leaves when the caller cancels or completes the future. */
    void followCaller() {
        var _ = result.whenComplete((value, failure) -> leave());
    }

    private void leave() {
        if (!left.getAndSet(true)) {
            driver.leave(this);
        }
    }

    @Override
    protected void offer(Answer answer, long index) {
        answered = true;
        boolean known = answer instanceof Answer.Value && answer.version().equals(version);
        if (!known && untested.getAndSet(answer) == null) {
            driver.runUserCode(this::testLatest);
        }
    }

    private void testLatest() {
        try {
            Answer answer;
            do {
                answer = untested.get();
            } while (answer != null && !left.get() && !ends(answer) && !untested.compareAndSet(answer, null));
        } catch (Throwable thrown) {
            leave();
            result.completeExceptionally(thrown);
            ApplicationErrors.rethrowIfFatal(thrown);
        }
    }

    private boolean ends(Answer answer) {
        if (answer instanceof Answer.Failed failed) {
            throw driver.answers().failure(failed);
        }
        long began = driver.nanos();
        Object value = driver.answers().ownedBy(queryType, (Answer.Value) answer);
        if (condition != null && !condition.test(value)) {
            driver.spent(driver.nanos() - began + OFFER_COST_NANOS);
            return false;
        }
        // First, so that a continuation that waits again finds the place free.
        leave();
        result.complete(condition != null ? value : new Versioned<>(value, answer.version()));
        result = CompletableFuture.completedFuture(true);
        return true;
    }

    @Override
    protected void expire() {
        if (condition == null && untested.get() != null) {
            return; // That answer has come in time, and is about to end the wait.
        }
        left.set(true);
        boolean seen = answered;
        String cause = driver.incompatibility();
        driver.runUserCode(() -> result.completeExceptionally(seen ? timedOut() : unread(cause)));
    }

    private Exception timedOut() {
        return new TimeoutException(String.format(
                Locale.ROOT,
                "The answer to a query of group %s was not seen to %s within %,d ms.",
                driver.group(),
                condition == null ? "change" : "satisfy the condition",
                timeoutMillis));
    }

    private Exception unread(String cause) {
        if (!cause.isEmpty()) {
            return new NotAppliedException.NoLeader(cause);
        }
        return new NotAppliedException.NoLeader(String.format(
                Locale.ROOT,
                "No member of group %s answered a waiting query within %,d ms, not even once. Retry, or allow more"
                        + " time. If this persists, call explain() on the members.",
                driver.group(),
                timeoutMillis));
    }

    @Override
    protected void refuse(boolean overloaded, String why) {
        left.set(true);
        String cause = driver.incompatibility();
        driver.runUserCode(() -> result.completeExceptionally(
                overloaded
                        ? new NotAppliedException.Overloaded(RefusalCause.WAITERS_FULL.reason(why), driver.retryAfter())
                        : new NotAppliedException.Closed(cause.isEmpty() ? why : cause)));
    }
}
