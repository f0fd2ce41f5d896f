package io.murmuration.actor;

import io.murmuration.actor.GatewayMessage.Asked;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Queues callers' requests until their Gateway reads them. The Gateway is notified once, however many requests arrive
 * before it reads, so concurrent requests cost it one message. Thread-safe.
 */
public final class RequestInbox {
    /** The most requests per {@link #read}, so that other actors on the Gateway's thread do not wait long. */
    static final int READ_MAX = 256;

    /** The estimated size of a request without its encoded payload. */
    static final long OVERHEAD_BYTES = 256;

    private final Consumer<GatewayMessage> gateway;
    private final GatewayMessage.Mail mail = new GatewayMessage.Mail(this);
    private final Queue<Asked> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean notified = new AtomicBoolean();
    private final Gathering gathering;
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    /**
     * Creates an empty inbox.
     *
     * @param gateway notified when requests are waiting
     * @param bytesMax the size above which further requests are refused
     */
    public RequestInbox(Consumer<GatewayMessage> gateway, long bytesMax) {
        this(gateway, bytesMax, System::nanoTime);
    }

    RequestInbox(Consumer<GatewayMessage> gateway, long bytesMax, LongSupplier clock) {
        this.gathering = new Gathering(this::notifyGateway, clock);
        this.gateway = gateway;
        this.bytesMax = bytesMax;
    }

    /** Adds a request, or returns false if the inbox is full because callers are faster than the Gateway. */
    public boolean offer(Asked asked) {
        if (bytes.get() > bytesMax) {
            return false;
        }
        bytes.addAndGet(size(asked));
        waiting.add(asked);
        if (!needsRound(asked) || !gathering.holds(asked.askedAt())) {
            notifyGateway();
        }
        return true;
    }

    private static boolean needsRound(Asked asked) {
        return asked instanceof GatewayMessage.Ask || (asked instanceof GatewayMessage.Read read && !read.local());
    }

    /**
     * Announces answers to commands or linearizable reads, on the Gateway's thread, so that the callers' next requests
     * can share a batch.
     *
     * @param callers how many are about to be answered together
     */
    public void answering(int callers) {
        gathering.answering(callers);
    }

    /** The estimated heap that a request takes in the inbox. */
    public static long size(Asked asked) {
        if (asked instanceof GatewayMessage.Ask ask) {
            return OVERHEAD_BYTES + ask.command().size();
        }
        if (asked instanceof GatewayMessage.Await await) {
            return OVERHEAD_BYTES + await.query().size();
        }
        return OVERHEAD_BYTES
                + (asked instanceof GatewayMessage.Query query ? query.query().size() : 0);
    }

    private void notifyGateway() {
        // The flag is usually set, and a read is cheaper than a compare-and-set.
        if (!notified.get() && notified.compareAndSet(false, true)) {
            gateway.accept(mail);
        }
    }

    /**
     * Reads waiting requests, on the Gateway's thread after a notification. If the reader throws, that request stays in
     * the inbox for {@link #empty}.
     *
     * @param reader receives the requests, in the order in which each caller submitted them
     */
    public void read(Consumer<Asked> reader) {
        notified.set(false);
        gathering.end();
        int read = 0;
        long size = 0;
        for (Asked next = waiting.peek(); next != null && read < READ_MAX; next = waiting.peek()) {
            reader.accept(next);
            waiting.remove();
            size += size(next);
            read++;
        }
        bytes.addAndGet(-size);
        if (!waiting.isEmpty()) {
            notifyGateway();
        }
    }

    /**
     * Removes all requests after the Gateway has stopped reading. May be called on any thread.
     *
     * @param unread receives each removed request
     */
    public void empty(Consumer<Asked> unread) {
        for (Asked next = waiting.poll(); next != null; next = waiting.poll()) {
            unread.accept(next);
        }
    }
}
