package io.murmuration.benchmarks.peers;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Looks for the leader in the background after a request failed, at most once every 50 ms. Thread-safe. */
public final class LeaderRefresh {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Runnable search;
    private long lastStart = System.nanoTime() - INTERVAL_NANOS;
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    public LeaderRefresh(Runnable search) {
        this.search = search;
    }

    public synchronized void request() {
        long now = System.nanoTime();
        if (running.isDone() && now - lastStart >= INTERVAL_NANOS) {
            lastStart = now;
            running = CompletableFuture.runAsync(search, task -> new Thread(task).start());
        }
    }
}
