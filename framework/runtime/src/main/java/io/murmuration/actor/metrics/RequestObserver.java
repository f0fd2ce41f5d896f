package io.murmuration.actor.metrics;

import io.murmuration.actor.dispatch.PendingResult;

/** Records requests of one kind. Thread-safe. */
public interface RequestObserver {
    /** Records a request when it completes. {@code askedAt} is its start, from {@code System.nanoTime}. */
    void observe(PendingResult result, long askedAt);

    /** Counts a request that failed before it reached the Gateway. */
    void refused(Throwable failure);
}
