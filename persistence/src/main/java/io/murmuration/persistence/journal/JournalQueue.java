package io.murmuration.persistence.journal;

import io.murmuration.persistence.StorageException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Queues requests for the writer thread without blocking the callers.
 *
 * <p>The queue is bounded in bytes. It accepts a request larger than the bound if no other bytes are queued, and always
 * accepts a request of zero bytes.
 */
final class JournalQueue {

    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition filled = lock.newCondition();
    private final ArrayDeque<JournalRequest> waiting = new ArrayDeque<>();
    private long bytes;
    /** The size of the one large request that does not count against the bound, or 0. */
    private long exemptBytes;

    private boolean closed;
    private @Nullable StorageException failure;

    JournalQueue(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Queues a request, or fails it at once if the journal is full, closed or has failed. */
    void offer(JournalRequest request) {
        offer(request, true);
    }

    /** Unless {@code wakes}, an idle writer sleeps on until {@link #wake} or another request wakes it. */
    void offer(JournalRequest request, boolean wakes) {
        StorageException refusal = tryOffer(request, wakes);
        if (refusal != null) {
            request.fail(refusal);
        }
    }

    private @Nullable StorageException tryOffer(JournalRequest request, boolean wakes) {
        lock.lock();
        try {
            if (failure != null) {
                return failure;
            }
            if (closed) {
                return new StorageException(
                        "The journal is closed because the ActorSystem is terminating; start the node again.");
            }
            if (request.bytes() > JournalRequest.BYTES_MAX) {
                return new StorageException(
                        "A write of " + request.bytes() + " bytes exceeds the journal's limit for one request ("
                                + JournalRequest.BYTES_MAX + "); persist less at a time.");
            }
            long counted = bytes - exemptBytes;
            if (exemptBytes == 0 && request.bytes() > AtomicAppend.LARGE_BYTES) {
                exemptBytes = request.bytes();
            } else if (counted + request.bytes() > bytesMax && counted > 0 && request.bytes() > 0) {
                return new StorageException("The journal has " + bytes + " bytes waiting for the disk and "
                        + request.bytes() + " more would exceed murmuration.journal.queue-bytes (" + bytesMax
                        + "); reduce the load or raise the limit.");
            }
            bytes += request.bytes();
            waiting.add(request);
            if (wakes) {
                filled.signal();
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    void wake() {
        lock.lock();
        try {
            if (!waiting.isEmpty()) {
                filled.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    long bytes() {
        lock.lock();
        try {
            return bytes;
        } finally {
            lock.unlock();
        }
    }

    /** Whether no request is queued. The writer thread may still be busy with earlier ones. */
    boolean isEmpty() {
        lock.lock();
        try {
            return waiting.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for requests and moves as many as fit into one group to {@code group}, at least one.
     *
     * @return false if the queue is closed and empty
     */
    boolean take(List<JournalRequest> group, long groupBytesMax) {
        lock.lock();
        try {
            while (waiting.isEmpty()) {
                if (closed) {
                    return false;
                }
                filled.awaitUninterruptibly();
            }
            long taken = 0;
            for (JournalRequest next = waiting.peek(); next != null; next = waiting.peek()) {
                if (!group.isEmpty() && taken + next.bytes() > groupBytesMax) {
                    break;
                }
                taken += next.bytes();
                exemptBytes = next.bytes() == exemptBytes ? 0 : exemptBytes;
                group.add(waiting.remove());
            }
            bytes -= taken;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Refuses new requests, and lets the writer finish the queued ones. */
    void close() {
        lock.lock();
        try {
            closed = true;
            filled.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Fails all queued and later requests. */
    void fail(StorageException reason) {
        List<JournalRequest> doomed;
        lock.lock();
        try {
            failure = reason;
            closed = true;
            doomed = List.copyOf(waiting);
            waiting.clear();
            bytes = 0;
            filled.signal();
        } finally {
            lock.unlock();
        }
        doomed.forEach(request -> request.fail(reason));
    }
}
