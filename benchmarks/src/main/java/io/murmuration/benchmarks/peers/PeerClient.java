package io.murmuration.benchmarks.peers;

import java.io.Closeable;
import java.util.concurrent.CompletableFuture;

/** The asynchronous client of one system. It applies its own timeouts and follows leader changes. Thread-safe. */
public interface PeerClient extends Closeable {
    /** The load uses the keys from 0 up to this number, exclusive, unless more were filled. */
    int KEYS = 1_000;

    /** Increments a counter with a command of the given size. The driver never resends a failed command. */
    CompletableFuture<Long> add(long key, int commandBytes);

    /** Writes each key of a range, as fast as the system allows. Only a store of arbitrary keys implements it. */
    default CompletableFuture<?> fill(long from, long until, int commandBytes) {
        throw new UnsupportedOperationException("This adapter has a fixed number of keys.");
    }

    /** Reads a counter linearizably. */
    CompletableFuture<Long> read(long key);

    /** Returns the leader's node number, or -1 if it is unknown. May block. */
    int leader();
}
