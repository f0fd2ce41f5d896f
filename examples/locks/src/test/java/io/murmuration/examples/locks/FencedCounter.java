package io.murmuration.examples.locks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A resource that knows nothing of the lock service, and refuses a token below the highest that it has seen. {@code GET
 * /TOKEN} reads its value, and {@code PUT /TOKEN} replaces it. It handles one request at a time.
 */
final class FencedCounter implements AutoCloseable {
    record Write(long token, long value) {}

    final List<Write> accepted = new CopyOnWriteArrayList<>();
    final List<Long> refused = new CopyOnWriteArrayList<>();

    private final HttpServer server;
    private long highest;
    private long value;

    FencedCounter() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            long token = Long.parseLong(exchange.getRequestURI().getPath().substring(1));
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            highest = Math.max(highest, token);
            if (token < highest) {
                refused.add(token);
            } else if (exchange.getRequestMethod().equals("PUT")) {
                value = Long.parseLong(body);
                accepted.add(new Write(token, value));
            }
            byte[] reply = String.valueOf(value).getBytes(UTF_8);
            exchange.sendResponseHeaders(token < highest ? 409 : 200, reply.length);
            exchange.getResponseBody().write(reply);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
