package io.murmuration.http;

import io.murmuration.Murmuration;
import io.murmuration.machine.internal.FairShare;
import io.murmuration.spi.HttpMemory;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.stream.KillSwitch;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the heap that the large request bodies, responses and events of all APIs of a node take. Callers that get the
 * same answer share its bytes. When there is no room, callers that have stopped reading lose their connection, and then
 * requests are refused. Thread-safe.
 */
final class BodyBudget implements Extension {
    /** Bodies up to this size are not counted, because each connection has buffers of that order anyway. */
    static final int SMALL_BYTES = 8 << 10;

    static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A query can be repeated, but the reply to a command without a key cannot. */
    private static final long REPLY_STALLED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final Id ID = new Id();

    /** The bytes of a body, and how many connections are sending them. */
    private static final class Content {
        final Object key;
        final byte[] bytes;
        final boolean reply;
        int readers;

        Content(Object key, byte[] bytes, boolean reply) {
            this.reply = reply;
            this.key = key;
            this.bytes = bytes;
        }
    }

    private final HttpMemory memory;
    private final LongSupplier clock;
    private final Map<Object, Content> contents = new HashMap<>();

    /** The one that has waited longest for its connection is first. */
    private final Set<Outgoing> sending = new LinkedHashSet<>();

    private final StrictBodies strict;
    private final EventCache events;
    private long held;

    /** The request bodies whose shard is known, and those among them that wait. */
    private final FairShare bodies = new FairShare(FairShare.ANY_GROUPS, true);

    private final FairShare waitingBodies = new FairShare(FairShare.ANY_GROUPS, true);

    BodyBudget(long bytesMax, LongSupplier clock) {
        this(new Unshared(2 * bytesMax), clock);
    }

    private BodyBudget(HttpMemory memory, LongSupplier clock) {
        this.memory = memory;
        this.clock = clock;
        this.strict = new StrictBodies(clock);
        this.events = new EventCache(memory);
    }

    EventCache events() {
        return events;
    }

    /** Half of the memory. The other half is for replies, which cannot be refused. */
    long bytesMax() {
        return memory.limit() / 2;
    }

    private void count(long bytes) {
        held += bytes;
        memory.add(bytes);
    }

    /** Whether a response may be a strict entity, which can be neither evicted nor seen to leave. */
    synchronized boolean admitsStrict(byte[] body) {
        long before = strict.unreadBytes();
        boolean admitted = strict.admit(body, bytesMax() / 2);
        memory.add(strict.unreadBytes() - before);
        return admitted;
    }

    static BodyBudget of(ActorSystem system) {
        return ID.get(system);
    }

    /** Counts bytes until {@link #release}, or throws a {@link Refusal}. */
    synchronized void reserve(long bytes) {
        evict(bytes, bytesMax(), Outgoing::isStalled);
        if (!fits(bytes, bytesMax())) {
            throw refusal();
        }
        count(bytes);
    }

    /** Completes when the bodies that are being sent now have left, or have been dropped. */
    synchronized CompletableFuture<Void> sent() {
        // Asynchronously, because they end under this object's lock.
        return CompletableFuture.allOf(sending.stream().map(each -> each.closed).toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(() -> {}, Thread::startVirtualThread);
    }

    synchronized void release(long bytes) {
        count(-bytes);
    }

    /**
     * Counts a reserved body toward the share of its shard until {@link #unassign}, or throws a {@link Refusal}.
     * Commands that wait leave half of the budget to those that end their wait.
     */
    void assign(Object request, Object shard, long bytes, boolean waits) {
        long now = clock.getAsLong();
        if (!bodies.take(request, shard, bytes, bytesMax(), now)
                || (waits && !waitingBodies.take(request, shard, bytes, bytesMax() / 2, now))) {
            throw refusal();
        }
    }

    void unassign(Object request) {
        bodies.release(request);
        waitingBodies.release(request);
    }

    synchronized long held() {
        return held;
    }

    /**
     * Holds the answer to a query, or throws a {@link Refusal}.
     *
     * @param key equal only for equal bytes
     * @param connection is aborted if the body is evicted
     */
    Outgoing share(Object key, Supplier<byte[]> encode, KillSwitch connection) {
        synchronized (this) {
            Content known = contents.get(key);
            if (known != null) {
                return send(known, connection);
            }
        }
        return hold(new Content(key, encode.get(), false), connection);
    }

    /**
     * Holds the reply to a command, which it is too late to refuse. Such replies may take the budget a second time.
     * Beyond that, the slowest callers lose their connections.
     */
    Outgoing force(byte[] bytes, KillSwitch connection) {
        return hold(new Content(new Object(), bytes, true), connection);
    }

    private Outgoing hold(Content content, KillSwitch connection) {
        if (content.bytes.length <= SMALL_BYTES) {
            return new Outgoing(content, connection);
        }
        synchronized (this) {
            Content known = contents.get(content.key);
            if (known == null) {
                if (content.reply) {
                    evict(content.bytes.length, 2 * bytesMax(), any -> true);
                    count(content.bytes.length);
                } else {
                    reserve(content.bytes.length);
                }
                contents.put(content.key, content);
            }
            return send(known == null ? content : known, connection);
        }
    }

    private Outgoing send(Content content, KillSwitch connection) {
        Outgoing outgoing = new Outgoing(content, connection);
        content.readers++;
        sending.add(outgoing);
        return outgoing;
    }

    private Refusal refusal() {
        memory.refused();
        return new Refusal(
                Problem.Code.OVERLOADED,
                "This node's memory for large requests and responses is in use. Retry later, or on another node.");
    }

    private void evict(long bytes, long limit, Predicate<Outgoing> which) {
        while (!fits(bytes, limit)) {
            Outgoing slowest = sending.stream().filter(which).findFirst().orElse(null);
            if (slowest == null) {
                return;
            }
            slowest.close();
            slowest.connection.abort(new Evicted());
        }
    }

    /** A body above the whole limit passes alone. */
    private boolean fits(long bytes, long limit) {
        return held == 0 || held + bytes <= limit;
    }

    /** A body on its way to one connection. Its pieces are copies, so Pekko's buffers do not keep the whole alive. */
    final class Outgoing implements Iterator<ByteString> {
        private final KillSwitch connection;
        private final CompletableFuture<Void> closed = new CompletableFuture<>();
        private final int size;
        private @Nullable Content content;
        private int position;
        private long readAt = clock.getAsLong();

        private Outgoing(Content content, KillSwitch connection) {
            this.content = content;
            this.connection = connection;
            this.size = content.bytes.length;
        }

        private boolean isStalled() {
            return clock.getAsLong() - readAt
                    >= (content != null && content.reply ? REPLY_STALLED_NANOS : STALLED_NANOS);
        }

        int size() {
            return size;
        }

        @Override
        public boolean hasNext() {
            return position < size;
        }

        /** Called by one thread at a time. The last piece releases the body. */
        @Override
        public ByteString next() {
            int from = position;
            position = Math.min(size, from + SMALL_BYTES);
            return ByteString.fromArray(read(), from, position - from);
        }

        private byte[] read() {
            synchronized (BodyBudget.this) {
                Content current = content;
                if (current == null) {
                    throw new Evicted();
                } else if (hasNext()) {
                    readAt = clock.getAsLong();
                    sending.remove(this);
                    sending.add(this);
                } else {
                    close();
                }
                return current.bytes;
            }
        }

        void close() {
            synchronized (BodyBudget.this) {
                if (content != null && sending.remove(this) && --content.readers == 0) {
                    contents.remove(content.key);
                    count(-size);
                }
                content = null;
                closed.complete(null);
            }
        }
    }

    /** Pekko HTTP logs this when it aborts the connection. */
    private static final class Evicted extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Evicted() {
            super(
                    "The caller does not read its response, and others need the memory. If callers are merely slow,"
                            + " raise the heap or return smaller answers.",
                    null,
                    false,
                    false);
        }
    }

    /** For an ActorSystem that runs no node. */
    private record Unshared(long limit) implements HttpMemory {
        @Override
        public void add(long bytes) {}

        @Override
        public void refused() {}
    }

    private static final class Id extends AbstractExtensionId<BodyBudget> {
        @Override
        public BodyBudget createExtension(ExtendedActorSystem system) {
            HttpMemory memory = Murmuration.find(Adapter.toTyped(system))
                    .map(node -> node.host().httpMemory())
                    .orElseGet(() -> new Unshared(Runtime.getRuntime().maxMemory() / 4));
            return new BodyBudget(memory, System::nanoTime);
        }
    }
}
