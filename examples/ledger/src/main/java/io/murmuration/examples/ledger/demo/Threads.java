package io.murmuration.examples.ledger.demo;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Runs blocking callers side by side. */
final class Threads {
    private Threads() {}

    /** Completes when all have ended, or as soon as one has failed. */
    static CompletableFuture<Void> forEach(List<Caller> callers, Consumer<Caller> work) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        AtomicInteger running = new AtomicInteger(callers.size());
        for (Caller caller : callers) {
            Thread thread = new Thread(() -> {
                work.accept(caller);
                if (running.decrementAndGet() == 0) {
                    done.complete(null);
                }
            });
            thread.setUncaughtExceptionHandler((failed, failure) -> done.completeExceptionally(failure));
            thread.setDaemon(true);
            thread.start();
        }
        return done;
    }
}
