package io.murmuration.benchmarks.peers;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards the connections to one loopback port to another, as a link with a delay and a bandwidth. It works for any
 * system, and needs no privileges. TCP ends here, so the kernel's own windows do not see the delay. Thread-safe.
 */
public final class DelayRelay implements Closeable {
    private static final int CHUNK_BYTES = 64 << 10;
    /** Bounds each direction of a connection to 16 MiB. */
    private static final int CHUNKS_MAX = 256;

    private final ServerSocket server;
    private final double nanosPerByte;
    private final AtomicLong delivered = new AtomicLong();
    private volatile long oneWayNanos;

    /** An empty chunk ends the stream. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Chunk(long dueAt, byte[] bytes) {}

    /** Starts without a delay. The bandwidth holds for each direction of each connection, and may be infinite. */
    public DelayRelay(int port, int target, double bytesPerSecond) throws IOException {
        nanosPerByte = 1e9 / bytesPerSecond;
        server = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        start(() -> {
            while (true) {
                connect(server.accept(), target);
            }
        });
    }

    public void roundTrip(double millis) {
        oneWayNanos = Math.round(millis * 500_000);
    }

    /** The bytes forwarded so far, in both directions. */
    public long delivered() {
        return delivered.get();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private void connect(Socket caller, int target) throws IOException {
        try {
            Socket callee = new Socket(InetAddress.getLoopbackAddress(), target);
            pipe(caller, callee);
            pipe(callee, caller);
        } catch (IOException down) {
            caller.close();
        }
    }

    private void pipe(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(CHUNKS_MAX);
        start(() -> {
            byte[] buffer = new byte[CHUNK_BYTES];
            long sentAt = System.nanoTime();
            try {
                for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                    sentAt = Math.max(sentAt, System.nanoTime()) + Math.round(count * nanosPerByte);
                    chunks.put(new Chunk(sentAt + oneWayNanos, Arrays.copyOf(buffer, count)));
                }
            } finally {
                chunks.put(new Chunk(sentAt, new byte[0]));
            }
            return from;
        });
        start(() -> {
            try (from;
                    to) {
                for (Chunk chunk = chunks.take(); chunk.bytes().length > 0; chunk = chunks.take()) {
                    while (chunk.dueAt() - System.nanoTime() > 0) {
                        LockSupport.parkNanos(chunk.dueAt() - System.nanoTime());
                    }
                    to.getOutputStream().write(chunk.bytes());
                    delivered.addAndGet(chunk.bytes().length);
                }
            } finally {
                chunks.clear();
            }
            return to;
        });
    }

    private static void start(Callable<?> work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.call();
                    } catch (Exception ended) {
                        // A closed socket ends its threads.
                    }
                },
                "delay-relay");
        thread.setDaemon(true);
        thread.start();
    }
}
