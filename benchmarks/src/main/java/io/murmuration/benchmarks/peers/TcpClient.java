package io.murmuration.benchmarks.peers;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client of {@code PeerFront}. It pipelines requests to the leader, with one sending and one receiving thread per
 * connection, and fails those that get no reply within 3 s. Thread-safe.
 */
public final class TcpClient implements PeerClient {
    /** The offset of the front end among a node's ports. */
    public static final int PORT = 1;

    /** The length of a request for the term. */
    public static final int TERM_BYTES = 2;

    /** The length of a request that opens accounts. */
    public static final int FILL_BYTES = 12;

    private static final Logger LOG = LoggerFactory.getLogger(TcpClient.class);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int PROBE_MILLIS = 500;
    private static final int BUFFER_BYTES = 1 << 16;

    private final Ports ports;
    private final AtomicLong ids = new AtomicLong();
    /** Bounded, like the send queues, by the requests in flight. */
    private final Map<Long, Pending> pending = new ConcurrentHashMap<>();

    private final AtomicReferenceArray<@Nullable Connection> connections = new AtomicReferenceArray<>(Ports.NODES);
    private final LeaderRefresh refresh = new LeaderRefresh(this::leader);
    private volatile int leader = -1;
    private volatile boolean closed;

    private record Pending(CompletableFuture<Long> reply, long sentNanos, Connection connection) {}

    public TcpClient(Ports ports) {
        this.ports = ports;
        start("tcp-timeouts", this::expire, () -> {});
    }

    @Override
    public CompletableFuture<Long> add(long key, int commandBytes) {
        return send(CounterStore.command(key, commandBytes));
    }

    @Override
    public CompletableFuture<Long> transfer(long payer, long payee, long fee) {
        return send(ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(payer)
                .putLong(payee)
                .putLong(fee)
                .array());
    }

    @Override
    public CompletableFuture<Long> read(long key) {
        return send(CounterStore.encode(key));
    }

    @Override
    public int leader() {
        for (int node = 0; node < Ports.NODES && !closed; node++) {
            try {
                int reported = connection(node)
                        .request(new byte[1])
                        .orTimeout(PROBE_MILLIS, TimeUnit.MILLISECONDS)
                        .join()
                        .intValue();
                if (reported >= 0) {
                    leader = reported;
                    return reported;
                }
            } catch (IOException | CompletionException e) {
                LOG.trace("Node {} did not report a leader.", node, e);
            }
        }
        return -1;
    }

    @Override
    public long term() {
        return send(new byte[TERM_BYTES])
                .orTimeout(PROBE_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(unknown -> -1L)
                .join();
    }

    @Override
    public CompletableFuture<?> fill(long from, long until, int commandBytes) {
        return send(ByteBuffer.allocate(FILL_BYTES)
                .putLong(from)
                .putInt(Math.toIntExact(until - from))
                .array());
    }

    @Override
    public void close() {
        closed = true;
        for (int node = 0; node < Ports.NODES; node++) {
            Connection connection = connections.get(node);
            if (connection != null) {
                connection.close();
            }
        }
    }

    private CompletableFuture<Long> send(byte[] data) {
        int node = leader;
        try {
            if (node < 0) {
                throw new IOException("No leader is known.");
            }
            return connection(node).request(data);
        } catch (IOException e) {
            refresh.request();
            return CompletableFuture.failedFuture(e);
        }
    }

    private Connection connection(int node) throws IOException {
        Connection connection = connections.get(node);
        return connection == null || connection.broken ? connect(node) : connection;
    }

    private synchronized Connection connect(int node) throws IOException {
        Connection connection = connections.get(node);
        if (connection == null || connection.broken) {
            connection = new Connection();
            connection.open(ports.of(node, PORT));
            connections.set(node, connection);
        }
        return connection;
    }

    private void expire() throws InterruptedException {
        while (!closed) {
            TimeUnit.MILLISECONDS.sleep(100);
            long now = System.nanoTime();
            pending.forEach((id, request) -> {
                if (now - request.sentNanos() > TIMEOUT_NANOS) {
                    fail(id, new TimeoutException("No reply within 3 s."));
                }
            });
        }
    }

    private void fail(long id, Exception cause) {
        Pending request = pending.remove(id);
        if (request != null) {
            refresh.request();
            request.reply().completeExceptionally(cause);
        }
    }

    @FunctionalInterface
    private interface Loop {
        void run() throws IOException, InterruptedException;
    }

    private static void start(String name, Loop loop, Runnable onExit) {
        Thread thread = new Thread(
                () -> {
                    try {
                        loop.run();
                    } catch (IOException | InterruptedException e) {
                        LOG.trace("Thread {} stopped.", name, e);
                    } finally {
                        onExit.run();
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }

    private final class Connection {
        private final Socket socket = new Socket();
        private final BlockingQueue<Map.Entry<Long, byte[]>> queue = new LinkedBlockingQueue<>();
        private volatile boolean broken;

        void open(int port) throws IOException {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), PROBE_MILLIS);
            start("tcp-send", this::write, this::close);
            start("tcp-receive", this::receive, this::close);
        }

        CompletableFuture<Long> request(byte[] data) {
            CompletableFuture<Long> reply = new CompletableFuture<>();
            long id = ids.incrementAndGet();
            pending.put(id, new Pending(reply, System.nanoTime(), this));
            queue.add(Map.entry(id, data));
            if (broken) {
                fail(id, new IOException("The connection was lost."));
            }
            return reply;
        }

        private void write() throws IOException, InterruptedException {
            DataOutputStream out =
                    new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
            while (!broken) {
                Map.Entry<Long, byte[]> request = queue.poll();
                if (request == null) {
                    out.flush();
                    request = queue.take();
                }
                out.writeLong(request.getKey());
                out.writeInt(request.getValue().length);
                out.write(request.getValue());
            }
        }

        private void receive() throws IOException {
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
            while (!broken) {
                long id = in.readLong();
                boolean succeeded = in.readBoolean();
                long value = in.readLong();
                if (!succeeded) {
                    fail(id, new IOException("The node rejected the request."));
                    continue;
                }
                Pending request = pending.remove(id);
                if (request != null) {
                    request.reply().complete(value);
                }
            }
        }

        void close() {
            broken = true;
            try {
                socket.close();
            } catch (IOException e) {
                LOG.trace("Cannot close a socket.", e);
            }
            pending.forEach((id, request) -> {
                if (request.connection().equals(this)) {
                    fail(id, new IOException("The connection was lost."));
                }
            });
        }
    }
}
