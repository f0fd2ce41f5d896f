package io.murmuration.benchmarks.measure;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Supplier;

/** Keeps one request in flight on each of its connections, from the calling thread. Not thread-safe. */
public final class HttpLoad implements AutoCloseable {
    private static final String LENGTH = "Content-Length: ";
    private static final int TIMEOUT_MILLIS = 90_000;

    private final Selector selector = Selector.open();
    private String response = "";

    public HttpLoad(int port, int connections) throws IOException {
        for (int n = 0; n < connections; n++) {
            SocketChannel socket = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            socket.socket().setTcpNoDelay(true);
            socket.configureBlocking(false);
            socket.register(selector, SelectionKey.OP_READ, ByteBuffer.allocate(4096));
        }
    }

    /** Returns the text of a request. Each of the headers must end with a line break. */
    public static String post(String path, String headers, String json) {
        return "POST " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n" + headers + LENGTH
                + json.length() + "\r\n\r\n" + json;
    }

    /** Sends one request on a new connection, and returns the body of its response. */
    public static String call(int port, String request) throws IOException {
        try (HttpLoad single = new HttpLoad(port, 1)) {
            single.run(() -> request, Duration.ZERO);
            return single.response.split("\r\n\r\n", 2)[1];
        }
    }

    public int connections() {
        return selector.keys().size();
    }

    /** Returns the number of responses. Throws unless each has the status 200. */
    public long run(Supplier<String> requests, Duration window) throws IOException {
        long end = System.nanoTime() + window.toNanos();
        for (SelectionKey connection : selector.keys()) {
            send(connection, requests.get());
        }
        long responses = 0;
        for (long sent = connections(); responses < sent; ) {
            Checks.check(selector.select(TIMEOUT_MILLIS) > 0, "No response within " + TIMEOUT_MILLIS + " ms.");
            for (SelectionKey connection : selector.selectedKeys()) {
                if (receive(connection)) {
                    responses++;
                    if (System.nanoTime() - end < 0) {
                        send(connection, requests.get());
                        sent++;
                    }
                }
            }
            selector.selectedKeys().clear();
        }
        return responses;
    }

    private static void send(SelectionKey connection, String request) throws IOException {
        ((ByteBuffer) connection.attachment()).clear();
        for (ByteBuffer bytes = StandardCharsets.ISO_8859_1.encode(request); bytes.hasRemaining(); ) {
            ((SocketChannel) connection.channel()).write(bytes);
        }
    }

    /** Returns whether the response is complete. */
    private boolean receive(SelectionKey connection) throws IOException {
        ByteBuffer bytes = (ByteBuffer) connection.attachment();
        boolean ended = ((SocketChannel) connection.channel()).read(bytes) < 0 || !bytes.hasRemaining();
        response = new String(bytes.array(), bytes.arrayOffset(), bytes.position(), StandardCharsets.ISO_8859_1);
        boolean complete = isComplete(response);
        if (complete ? !response.startsWith("HTTP/1.1 200") : ended) {
            throw new IOException("A request failed, or its response is incomplete: " + response);
        }
        Checks.check(!ended, "The server closed a connection.");
        return complete;
    }

    private static boolean isComplete(String response) {
        int headEnd = response.indexOf("\r\n\r\n");
        if (headEnd < 0) {
            return false;
        }
        int digits = response.indexOf(LENGTH) + LENGTH.length();
        return response.length()
                >= headEnd + 4 + Integer.parseInt(response, digits, response.indexOf('\r', digits), 10);
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey connection : selector.keys()) {
            connection.channel().close();
        }
        selector.close();
    }
}
