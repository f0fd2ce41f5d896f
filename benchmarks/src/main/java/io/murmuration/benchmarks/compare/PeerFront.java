package io.murmuration.benchmarks.compare;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pipelined TCP front end on loopback, used by Murmuration and jgroups-raft in the comparison. A request is an id (8
 * bytes), a length (4) and data. A reply is the id (8), a success flag (1) and a value (8), all big-endian. Each
 * connection has a reader thread, and a writer thread that flushes when its queue is empty.
 */
public final class PeerFront {
    private static final Logger LOG = LoggerFactory.getLogger(PeerFront.class);
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int REQUEST_BYTES_MAX = 1 << 20;

    private final Socket socket;
    private final Function<byte[], CompletionStage<Long>> handler;
    private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();

    private PeerFront(Socket socket, Function<byte[], CompletionStage<Long>> handler) {
        this.socket = socket;
        this.handler = handler;
    }

    /** The value is null if the request failed. */
    private record Reply(long id, @Nullable Long value) {}

    /** Starts listening, and replies to each request with the result of the handler. */
    @SuppressWarnings("AddressSelection") // Loopback has no name service.
    public static void serve(int port, Function<byte[], CompletionStage<Long>> handler) throws IOException {
        ServerSocket server = new ServerSocket();
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        start("front-accept", () -> {
            while (true) {
                Socket socket = server.accept();
                socket.setTcpNoDelay(true);
                PeerFront front = new PeerFront(socket, handler);
                start("front-read", front::read);
                start("front-write", front::write);
            }
        });
    }

    private void read() throws IOException {
        try (socket) {
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
            while (true) {
                long id = in.readLong();
                int length = in.readInt();
                if (length < 1 || length > REQUEST_BYTES_MAX) {
                    throw new IOException("Invalid request length " + length + ". The client uses another protocol.");
                }
                byte[] data = new byte[length];
                in.readFully(data);
                CompletionStage<Long> _ = handler.apply(data)
                        .whenComplete((value, failure) -> replies.add(new Reply(id, failure == null ? value : null)));
            }
        } catch (EOFException e) {
            LOG.debug("The client has closed its connection.");
        }
    }

    private void write() throws IOException, InterruptedException {
        try (OutputStream bytes = socket.getOutputStream()) {
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(bytes, BUFFER_BYTES));
            while (true) {
                Reply reply = replies.poll();
                if (reply == null) {
                    out.flush();
                    reply = replies.take();
                }
                Long value = reply.value();
                out.writeLong(reply.id());
                out.writeBoolean(value != null);
                out.writeLong(value == null ? -1 : value);
            }
        }
    }

    @FunctionalInterface
    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private static void start(String name, Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        LOG.debug("A connection has ended.", e);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }
}
