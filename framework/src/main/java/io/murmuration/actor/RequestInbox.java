package io.murmuration.actor;

import io.murmuration.actor.GatewayMessage.Asked;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * What callers have asked and their Gateway has not read yet. Thread-safe. A Gateway is told once that something waits,
 * however much comes before it looks: so what callers ask at one time costs it one message.
 */
public final class RequestInbox {
    /** So many are read at a time, so that other actors of the Gateway's thread need not wait for long. */
    static final int READ_MAX = 256;

    /** What a request takes beside what is encoded of it. */
    static final long ASKED_BYTES = 256;

    private final ActorRef<GatewayMessage> gateway;
    private final GatewayMessage.Mail mail = new GatewayMessage.Mail(this);
    private final Queue<Asked> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean told = new AtomicBoolean();
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    /**
     * Nothing waits yet.
     *
     * @param gateway who is told
     * @param bytesMax nothing more is taken once more than this waits
     */
    public RequestInbox(ActorRef<GatewayMessage> gateway, long bytesMax) {
        this.gateway = gateway;
        this.bytesMax = bytesMax;
    }

    /** {@return whether it is taken: too much may wait, where callers ask more quickly than their Gateway reads} */
    public boolean offer(Asked asked) {
        if (bytes.get() > bytesMax) {
            return false;
        }
        bytes.addAndGet(size(asked));
        waiting.add(asked);
        tell();
        return true;
    }

    private static long size(Asked asked) {
        if (asked instanceof GatewayMessage.Ask ask) {
            return ASKED_BYTES + ask.command().size();
        }
        return ASKED_BYTES
                + (asked instanceof GatewayMessage.Query query ? query.query().size() : 0);
    }

    private void tell() {
        // Most find that it has been told: a look costs less than the attempt to be the first.
        if (!told.get() && told.compareAndSet(false, true)) {
            gateway.tell(mail);
        }
    }

    /**
     * On the Gateway's thread, which has been told. What a reader fails at stays here, for {@link #empty}.
     *
     * @param reader given each in turn, in the order in which each caller asked
     */
    public void read(Consumer<Asked> reader) {
        told.set(false);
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
            tell();
        }
    }

    /**
     * The Gateway reads no more. On any thread.
     *
     * @param unread given each that it has not read
     */
    public void empty(Consumer<Asked> unread) {
        for (Asked next = waiting.poll(); next != null; next = waiting.poll()) {
            unread.accept(next);
        }
    }
}
