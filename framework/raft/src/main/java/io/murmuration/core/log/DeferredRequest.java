package io.murmuration.core.log;

import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.LogRpc.AppendEntries;
import io.murmuration.core.model.Peer;
import org.jspecify.annotations.Nullable;

/**
 * Holds an AppendEntries from a term above the fence until the fence reaches it (F2). Keeps only the newest request of
 * the highest term. Not thread-safe.
 */
final class DeferredRequest {
    private @Nullable Request request;

    record Request(Peer from, AppendEntries message) {}

    void hold(Peer from, LogRpc message) {
        if (message instanceof AppendEntries append
                && (request == null || append.term() >= request.message().term())) {
            request = new Request(from, append);
        }
    }

    /** Removes and returns the request if the fence has reached its term; otherwise returns null. */
    @Nullable
    Request take(long fence) {
        Request waiting = request;
        if (waiting == null || waiting.message().term() > fence) {
            return null;
        }
        request = null;
        return waiting;
    }
}
