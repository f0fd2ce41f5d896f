package io.murmuration.http;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.stream.Attributes;
import org.jspecify.annotations.Nullable;

/**
 * Ends the waits and slow queries of a connection's requests when its caller closes it, or the server stops.
 * Thread-safe.
 */
final class Connection implements Attributes.Attribute {
    private static final AttributeKey<Connection> KEY = AttributeKey.create("murmuration-connection", Connection.class);

    private final Set<Exchange> waiting = new HashSet<>();
    private final CompletableFuture<Void> requestsEnded = new CompletableFuture<>();
    private @Nullable Consumer<Exchange> ending;

    /** The connection that the {@link Listener} has given to a stage. */
    static Connection of(Attributes attributes) {
        return attributes.getAttribute(Connection.class).orElseThrow();
    }

    /** Does nothing for a request that has not passed {@link Connections}. */
    static void interruptOnClose(HttpRequest request, Exchange exchange) {
        request.getAttribute(KEY).ifPresent(connection -> connection.add(exchange));
    }

    private void add(Exchange exchange) {
        synchronized (this) {
            if (ending != null) {
                ending.accept(exchange);
            }
            waiting.add(exchange);
        }
        var _ = exchange.finished().thenRun(() -> remove(exchange));
    }

    private synchronized void remove(Exchange exchange) {
        waiting.remove(exchange);
    }

    HttpRequest attachTo(HttpRequest request) {
        return request.addAttribute(KEY, this);
    }

    /** Completes when no further request can arrive. The caller may still be waiting for its response. */
    CompletableFuture<Void> requestsEnded() {
        return requestsEnded;
    }

    void serverStops() {
        endWaits(Exchange::interrupt);
    }

    void callerClosed() {
        endWaits(Exchange::callerClosed);
    }

    private void endWaits(Consumer<Exchange> how) {
        List<Exchange> ended;
        synchronized (this) {
            ending = how;
            ended = List.copyOf(waiting);
        }
        ended.forEach(how);
    }
}
