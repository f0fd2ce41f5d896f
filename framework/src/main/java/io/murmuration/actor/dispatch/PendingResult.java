package io.murmuration.actor.dispatch;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** What a caller holds the other end of. Thread-safe; the first one that claims it decides what becomes of it. */
public final class PendingResult {
    private final CompletableFuture<Object> future = new CompletableFuture<>();
    private final AtomicBoolean claimed = new AtomicBoolean();

    /** From now on nobody else completes or fails it; null if somebody has claimed it before. */
    @Nullable
    Claim claim() {
        return claimed.compareAndSet(false, true) ? new Claim(future) : null;
    }

    void complete(Object value) {
        Claim claim = claim();
        if (claim != null) {
            claim.complete(value);
        }
    }

    void fail(Throwable failure) {
        Claim claim = claim();
        if (claim != null) {
            claim.fail(failure);
        }
    }

    /** Whether somebody has claimed it. */
    public boolean isSettled() {
        return claimed.get();
    }

    /** The caller's end. The caller knows the type: of its command's reply, or of what its function returns. */
    @SuppressWarnings("unchecked")
    public <T> CompletionStage<T> stage() {
        return (CompletionStage<T>) future;
    }

    /**
     * Held by who has decided what the caller is told, which runs the caller's code.
     *
     * @param future the caller's end
     */
    public record Claim(CompletableFuture<Object> future) {
        public void complete(Object value) {
            future.complete(value);
        }

        public void fail(Throwable failure) {
            future.completeExceptionally(failure);
        }
    }
}
