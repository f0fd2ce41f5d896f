package io.murmuration.bootstrap.admin;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent requests share one report on all groups. However many clients poll, each replica then has at most one
 * of their status requests in its mailboxes. Thread-safe.
 */
final class SharedReport {
    private final Supplier<CompletionStage<?>> source;
    private @Nullable CompletableFuture<?> running;

    SharedReport(Supplier<CompletionStage<?>> source) {
        this.source = source;
    }

    /** Callers must not modify the report. */
    synchronized CompletionStage<?> get() {
        CompletableFuture<?> report = running;
        if (report == null || report.isDone()) {
            report = source.get().toCompletableFuture();
            running = report;
            var _ = report.whenComplete((json, failure) -> release());
        }
        return report;
    }

    /** A report on 1,000 groups takes megabytes. */
    private synchronized void release() {
        if (running != null && running.isDone()) {
            running = null;
        }
    }
}
