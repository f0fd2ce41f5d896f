package io.murmuration.http;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** Ends the waits of a connection's requests when its caller closes it. Thread-safe. */
final class Connection {
    private static final AttributeKey<Connection> KEY = AttributeKey.create("murmuration-connection", Connection.class);

    private final Set<Exchange> waiting = new HashSet<>();
    private boolean closed;

    /** Does nothing for a request that has not passed {@link Connections}. */
    static void interruptOnClose(HttpRequest request, Exchange exchange) {
        request.getAttribute(KEY).ifPresent(connection -> connection.add(exchange));
    }

    private void add(Exchange exchange) {
        synchronized (this) {
            if (closed) {
                exchange.interrupt();
            }
            waiting.add(exchange);
        }
        var unused = exchange.finished().thenRun(() -> remove(exchange));
    }

    private synchronized void remove(Exchange exchange) {
        waiting.remove(exchange);
    }

    HttpRequest attachTo(HttpRequest request) {
        return request.addAttribute(KEY, this);
    }

    void close() {
        List<Exchange> ended;
        synchronized (this) {
            closed = true;
            ended = List.copyOf(waiting);
        }
        ended.forEach(Exchange::interrupt);
    }
}
