package io.murmuration.actor;

import java.util.concurrent.CompletableFuture;

/**
 * How the deletion of its group reaches the callers of a replica. Thread-safe.
 *
 * @param committed completed before requests fail because of the deletion
 * @param erased completed when this node's data is gone, or with the reason why some remains
 */
record Deletion(CompletableFuture<Void> committed, CompletableFuture<Void> erased) {

    Deletion() {
        this(new CompletableFuture<>(), new CompletableFuture<>());
    }

    static String sentence(String group) {
        return "The group " + group + " was deleted. To use its name again, call Murmuration.create on its nodes.";
    }
}
