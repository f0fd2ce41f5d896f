package io.murmuration.actor.gateway;

import java.util.concurrent.CompletableFuture;

/**
 * Notifies the callers of a replica of the stages of its group's deletion. Thread-safe.
 *
 * @param committed completed before requests fail because of the deletion
 * @param erased completed when this node's data is erased, or failed with the reason why some remains
 * @param ended completed like {@code erased}, once the group has stopped on this node and its name is free
 */
public record DeletionProgress(
        CompletableFuture<Void> committed, CompletableFuture<Void> erased, CompletableFuture<Void> ended) {

    public DeletionProgress() {
        this(new CompletableFuture<>(), new CompletableFuture<>(), new CompletableFuture<>());
    }

    /** Called when the group has stopped on this node. */
    public void end() {
        var _ = erased.whenComplete((done, failure) -> {
            if (failure == null) {
                ended.complete(null);
            } else {
                ended.completeExceptionally(failure);
            }
        });
    }
}
