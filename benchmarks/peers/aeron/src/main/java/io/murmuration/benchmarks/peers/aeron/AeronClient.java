package io.murmuration.benchmarks.peers.aeron;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.Header;
import io.murmuration.benchmarks.peers.CounterStore;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.Ports;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests over one cluster session. A single thread owns the session: it offers the queued requests and polls
 * for replies. Thread-safe.
 */
final class AeronClient implements PeerClient, EgressListener {
    private static final Logger LOG = LoggerFactory.getLogger(AeronClient.class);
    private static final int OFFERS_PER_POLL = 64;
    private static final long KEEP_ALIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Ports ports;
    private final MediaDriver driver;
    private final ManyToOneConcurrentArrayQueue<Request> queue = new ManyToOneConcurrentArrayQueue<>(4096);
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private volatile boolean closed;
    private volatile int leader = -1;

    // Only the session's thread uses these.
    private final Map<Long, Pending> pending = new HashMap<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 << 16]);
    private long lastId;

    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    private record Request(byte[] data, CompletableFuture<Long> reply) {}

    private record Pending(CompletableFuture<Long> reply, long sentNanos) {}

    private AeronClient(Ports ports) {
        this.ports = ports;
        driver = MediaDriver.launch(AeronAdapter.mediaDriver(ports, AeronAdapter.CLIENT));
    }

    static AeronClient start(Ports ports) {
        AeronClient client = new AeronClient(ports);
        Thread thread = new Thread(client::run, "aeron-client");
        thread.setDaemon(true);
        thread.start();
        return client;
    }

    @Override
    public CompletableFuture<Long> add(long key, int commandBytes) {
        return send(CounterStore.command(key, commandBytes));
    }

    @Override
    public CompletableFuture<Long> read(long key) {
        return send(CounterStore.encode(key));
    }

    @Override
    public int leader() {
        return leader;
    }

    @Override
    public void close() {
        closed = true;
        stopped.completeOnTimeout(false, 5, TimeUnit.SECONDS).join();
        driver.close();
    }

    @Override
    public void onMessage(long session, long timestamp, DirectBuffer reply, int offset, int length, Header header) {
        Pending request = pending.remove(reply.getLong(offset));
        if (request != null) {
            request.reply().complete(reply.getLong(offset + Long.BYTES));
        }
    }

    @Override
    public void onNewLeader(long session, long term, int member, String endpoints) {
        leader = member;
        failSentBefore(System.nanoTime(), "The leader changed.");
    }

    private CompletableFuture<Long> send(byte[] data) {
        CompletableFuture<Long> reply = new CompletableFuture<>();
        if (!queue.offer(new Request(data, reply))) {
            reply.completeExceptionally(new RejectedExecutionException("The request queue is full."));
        }
        return reply;
    }

    private void run() {
        while (!closed) {
            try (AeronCluster session = connect()) {
                leader = session.leaderMemberId();
                serve(session);
            } catch (RuntimeException e) {
                LOG.debug("The session failed.", e);
            }
            failSentBefore(System.nanoTime(), "The session was closed.");
        }
        stopped.complete(true);
    }

    private AeronCluster connect() {
        String endpoints = IntStream.range(0, Ports.NODES)
                .mapToObj(node -> node + "=" + ports.address(node, 0))
                .collect(Collectors.joining(","));
        return AeronCluster.connect(new AeronCluster.Context()
                .egressListener(this)
                .aeronDirectoryName(driver.aeronDirectoryName())
                .ingressChannel(AeronAdapter.INGRESS)
                .ingressEndpoints(endpoints)
                .egressChannel(AeronAdapter.ANY_PORT + "|term-length=1m"));
    }

    private void serve(AeronCluster session) {
        IdleStrategy idle = AeronAdapter.idleStrategy();
        long keptAlive = System.nanoTime();
        long swept = keptAlive;
        while (!closed && !session.isClosed()) {
            int work = offerQueued(session) + session.pollEgress();
            long now = System.nanoTime();
            if (now - keptAlive > KEEP_ALIVE_NANOS) {
                keptAlive = now;
                session.sendKeepAlive();
                session.pollStateChanges();
            }
            if (now - swept > SWEEP_NANOS) {
                swept = now;
                failSentBefore(now - TIMEOUT_NANOS, "No reply within 3 s.");
            }
            idle.idle(work);
        }
    }

    /** Under back pressure, a request stays at the head of the queue. */
    private int offerQueued(AeronCluster session) {
        int offered = 0;
        for (; offered < OFFERS_PER_POLL; offered++) {
            Request request = queue.peek();
            if (request == null) {
                break;
            }
            buffer.putLong(0, ++lastId);
            buffer.putBytes(Long.BYTES, request.data());
            if (session.offer(buffer, 0, Long.BYTES + request.data().length) < 0) {
                break;
            }
            queue.remove();
            pending.put(lastId, new Pending(request.reply(), System.nanoTime()));
        }
        return offered;
    }

    private void failSentBefore(long nanos, String reason) {
        pending.values().removeIf(request -> {
            boolean expired = request.sentNanos() - nanos <= 0;
            if (expired) {
                request.reply().completeExceptionally(new IOException(reason));
            }
            return expired;
        });
    }
}
