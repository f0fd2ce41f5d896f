package io.murmuration.actor.dispatch;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A request's pending result. Thread-safe; only the first claimant can complete it. */
public final class PendingResult {
    private final CompletableFuture<Object> future = new CompletableFuture<>();
    private final AtomicBoolean claimed = new AtomicBoolean();
    private @Nullable Observer observer;
    private @Nullable Runnable release;
    private boolean asksForEntry;
    private Class<?> request = Object.class;
    private @Nullable Function<Throwable, @Nullable CompletionStage<?>> recovery;

    /** Learns the outcome before the caller does, whose continuations may block. It must not throw. */
    @FunctionalInterface
    public interface Observer {
        /** {@code failure} is null for a success. */
        void completed(@Nullable Throwable failure);
    }

    /** Sets the only observer. Call it before the result is passed to another thread. */
    public void observeWith(Observer only) {
        observer = only;
    }

    /** Sets what frees the request's memory at its end. Call it before the result is passed to another thread. */
    public void releaseWith(Runnable action) {
        release = action;
    }

    /** Makes a command's result a {@code FromEntry.Logged}. Must be called before the request is submitted. */
    public void askForEntry() {
        asksForEntry = true;
    }

    public boolean asksForEntry() {
        return asksForEntry;
    }

    /** Names the command or query, whose declared type the reply must have. Call it before the request is submitted. */
    public PendingResult answering(Class<?> type) {
        request = type;
        return this;
    }

    /** {@code Object} for a request of the framework. */
    public Class<?> request() {
        return request;
    }

    /** Lets another attempt replace a failure, unless the function returns null. Call it before the submission. */
    public PendingResult recoveringWith(Function<Throwable, @Nullable CompletionStage<?>> attempt) {
        recovery = attempt;
        return this;
    }

    private void report(@Nullable Throwable failure) {
        Runnable held = release;
        if (held != null) {
            release = null;
            held.run();
        }
        Observer once = observer;
        if (once != null) {
            observer = null;
            once.completed(failure);
        }
    }

    /** Takes the exclusive right to complete the result. Returns null if it is already claimed. */
    @Nullable
    Claim claim() {
        return claimed.compareAndSet(false, true) ? new Claim(this) : null;
    }

    /** Whether the result has been claimed. It may not be complete yet. */
    public boolean isSettled() {
        return claimed.get();
    }

    /** Whether the caller has cancelled or completed the stage itself. The result must still be claimed. */
    public boolean isAbandoned() {
        return future.isDone() && !claimed.get();
    }

    /** Runs the action, on the caller's thread, if the caller abandons the result. */
    public void whenAbandoned(Runnable action) {
        var _ = future.whenComplete((value, failure) -> {
            if (!claimed.get()) {
                action.run();
            }
        });
    }

    /** The stage that the caller receives. {@code T} is the command's reply type or the read function's return type. */
    @SuppressWarnings("unchecked")
    public <T> CompletionStage<T> stage() {
        return (CompletionStage<T>) future;
    }

    /** The exclusive right to complete a result. Completing it runs the caller's continuations. */
    public record Claim(PendingResult result) {
        public void complete(@Nullable Object value) {
            result.report(null);
            result.future.complete(value);
        }

        public void fail(Throwable failure) {
            CompletionStage<?> attempt = result.recovery == null ? null : result.recovery.apply(failure);
            if (attempt != null) {
                result.recovery = null;
                attempt.whenComplete((value, next) -> {
                    if (next == null) {
                        complete(value);
                    } else {
                        fail(next);
                    }
                });
                return;
            }
            result.report(failure);
            result.future.completeExceptionally(failure);
        }
    }
}
