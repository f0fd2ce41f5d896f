package io.murmuration.actor.gateway;

import io.murmuration.core.model.admin.AdminRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link io.murmuration.ReplicaAdmin#deleteGroup}. Its result comes from this node's replica, not the
 * leader.
 */
final class DeletionRequest {
    private DeletionRequest() {}

    static CompletionStage<Void> submit(DeletionProgress deletion, RequestSubmitter submitter, Duration timeout) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        var _ = deletion.ended().whenCompleteAsync((_, failure) -> end(result, failure), submitter.callers());
        if (!deletion.committed().isDone()) {
            var _ = submitter.order(new AdminRequest.DeleteGroup(), timeout).whenComplete((_, failure) -> {
                if (!deletion.committed().isDone()) {
                    end(result, failure);
                }
            });
        }
        return result.minimalCompletionStage();
    }

    private static void end(CompletableFuture<Void> result, @Nullable Throwable failure) {
        var _ = failure == null ? result.complete(null) : result.completeExceptionally(failure);
    }
}
