package io.murmuration.benchmarks.peers;

import java.io.Closeable;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** The asynchronous client of one system. It applies its own timeouts and follows leader changes. Thread-safe. */
public interface PeerClient extends Closeable {
    /** The load uses the keys from 0 up to this number, exclusive, unless more were filled. */
    int KEYS = 1_000;

    /** What {@link #fill} gives an account. No run can spend it. */
    long OPENING_BALANCE = 1_000_000_000_000L;

    /** Returns a random idempotency key, without the cost of a secure generator. */
    static UUID newRequestKey() {
        return new UUID(
                ThreadLocalRandom.current().nextLong(),
                ThreadLocalRandom.current().nextLong());
    }

    /**
     * Increments a counter, or debits an account by 1, with a command of the given size. The driver never resends a
     * failed command.
     */
    CompletableFuture<Long> add(long key, int commandBytes);

    /** Writes each key of a range, as fast as the system allows. Only a store of arbitrary keys implements it. */
    default CompletableFuture<?> fill(long from, long until, int commandBytes) {
        throw new UnsupportedOperationException("This adapter has a fixed number of keys.");
    }

    /** Atomically moves 1 from the payer to the payee, and the fee from the payer to account 0. */
    default CompletableFuture<Long> transfer(long payer, long payee, long fee) {
        throw new UnsupportedOperationException("This adapter has no accounts.");
    }

    /** Sets the number of connections that later requests share. */
    default void resizePool(int size) {
        throw new UnsupportedOperationException("This adapter has no connection pool.");
    }

    /** Reads a counter linearizably. */
    CompletableFuture<Long> read(long key);

    /** Returns the leader's node number, or -1 if it is unknown. May block. */
    int leader();

    /** Returns the term of the last known leader, or -1 if the system does not report one. May block. */
    default long term() {
        return -1;
    }
}
