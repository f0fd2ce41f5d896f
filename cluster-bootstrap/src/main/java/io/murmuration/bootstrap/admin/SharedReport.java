package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent requests share one report on all groups. However many clients poll, each replica then has at most one
 * of their status requests in its mailboxes. Thread-safe.
 */
final class SharedReport {
    private final Supplier<CompletionStage<ObjectNode>> source;
    private @Nullable CompletableFuture<ObjectNode> running;

    SharedReport(Supplier<CompletionStage<ObjectNode>> source) {
        this.source = source;
    }

    /** Callers must not modify the report. */
    synchronized CompletionStage<ObjectNode> get() {
        CompletableFuture<ObjectNode> report = running;
        if (report == null || report.isDone()) {
            report = source.get().toCompletableFuture();
            running = report;
            var unused = report.whenComplete((json, failure) -> release());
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
