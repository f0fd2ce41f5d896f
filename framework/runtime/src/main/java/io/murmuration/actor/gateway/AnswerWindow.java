package io.murmuration.actor.gateway;

import io.murmuration.actor.memory.MemoryPool;
import java.util.ArrayList;
import java.util.List;

/** Holds a group's reads back while its callers have not received the earlier answers. Thread-safe. */
final class AnswerWindow {

    private final MemoryPool.Account memory;

    /** Bounded by the reads that the client may hand to the Machine. */
    private final List<Runnable> waiting = new ArrayList<>(0);

    AnswerWindow(MemoryPool pool) {
        this.memory = pool.open();
    }

    /** If it returns false, {@code retry} runs later. A group waits only for its own callers. */
    synchronized boolean admits(Runnable retry) {
        if (hasRoom()) {
            return true;
        }
        waiting.add(retry);
        return false;
    }

    private boolean hasRoom() {
        return memory.bytes() == 0 || memory.admits(0);
    }

    /** Counts answers until the returned action runs. */
    Runnable hold(long bytes) {
        memory.add(bytes);
        return () -> release(bytes).forEach(Runnable::run);
    }

    private synchronized List<Runnable> release(long bytes) {
        memory.add(-bytes);
        if (waiting.isEmpty() || !hasRoom()) {
            return List.of();
        }
        List<Runnable> retries = List.copyOf(waiting);
        waiting.clear();
        return retries;
    }

    void close() {
        memory.close();
    }
}
