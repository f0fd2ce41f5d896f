package io.murmuration.examples.inventory.demo;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.murmuration.examples.inventory.Inventory.Ship;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.ToIntBiFunction;

/** Receives the webhook on 127.0.0.1, one request at a time. */
public final class Warehouse implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int BODY_BYTES_MAX = 4_096;

    private final HttpServer server;

    /**
     * Starts the server.
     *
     * @param port the port, or 0 for a free one
     * @param receiver gets the Idempotency-Key header and the body, and returns the HTTP status
     * @throws IOException if the port is in use
     */
    public Warehouse(int port, ToIntBiFunction<String, Ship> receiver) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(receive(exchange, receiver), -1);
            }
        });
        server.start();
    }

    /** {@return the value for inventory.webhook} */
    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static int receive(HttpExchange exchange, ToIntBiFunction<String, Ship> receiver) throws IOException {
        String effectId = exchange.getRequestHeaders().getFirst("Idempotency-Key");
        try {
            Ship ship = JSON.readValue(exchange.getRequestBody().readNBytes(BODY_BYTES_MAX), Ship.class);
            return effectId == null || ship == null ? 400 : receiver.applyAsInt(effectId, ship);
        } catch (JacksonException malformed) {
            return 400;
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
