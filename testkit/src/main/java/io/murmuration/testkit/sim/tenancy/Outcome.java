package io.murmuration.testkit.sim.tenancy;

import io.murmuration.NotAppliedException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * How a request has ended for its tenant.
 *
 * @param value the answer, or the class of the failure, which two runs must have in common
 * @param failure null after an answer
 */
record Outcome(String value, @Nullable Throwable failure) {
    static final Outcome NONE = incomplete("nothing");

    /** The tenant has waited in vain. */
    static Outcome incomplete(String value) {
        return new Outcome(
                value, new TimeoutException("within " + TenancyCluster.WAIT_TIMEOUTS + " election timeouts"));
    }

    static Outcome of(@Nullable Object answer) {
        return new Outcome(String.valueOf(answer), null);
    }

    /** {@link #NONE} unless the stage has ended. */
    static Outcome ofStage(CompletableFuture<?> stage) {
        return stage.handle((answer, failure) -> failure == null ? of(answer) : failed(failure))
                .getNow(NONE);
    }

    private static Outcome failed(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? Objects.requireNonNull(failure.getCause()) : failure;
        return new Outcome(cause.getClass().getSimpleName(), cause);
    }

    boolean isOverloaded() {
        return failure instanceof NotAppliedException.Overloaded;
    }

    /** Whether the application has decided this outcome. */
    boolean isServed() {
        return failure == null || failure instanceof NotAppliedException.Rejected;
    }

    @Override
    public String toString() {
        return failure == null ? value : value + " (" + failure.getMessage() + ")";
    }
}
