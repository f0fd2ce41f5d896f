package io.murmuration.testkit.jvm;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A port for one connection from a child. To hold the attempt, the gate fills its own backlog, so the kernel drops the
 * child's SYN as a partition would. A retransmitted SYN succeeds once the gate is open, and is refused once it is
 * closed. Not thread-safe.
 */
final class RelayGate {
    /** Linux queues two connections for a backlog of one. */
    private static final int FILLERS = 3;

    private final ServerSocketChannel server = ServerSocketChannel.open();
    private final List<SocketChannel> fillers = new ArrayList<>();
    private final Set<Integer> fillerPorts = new HashSet<>();

    RelayGate() throws IOException {}

    /** Starts listening, and returns the port. */
    int listen(boolean held) throws IOException {
        server.bind(RelayClient.loopback(0), 1).configureBlocking(false);
        for (int i = 0; held && i < FILLERS; i++) {
            SocketChannel filler = SocketChannel.open();
            fillers.add(filler);
            filler.bind(RelayClient.loopback(0)).configureBlocking(false);
            filler.connect(server.getLocalAddress());
            fillerPorts.add(filler.socket().getLocalPort());
        }
        return server.socket().getLocalPort();
    }

    /** Opens the gate, and returns the child's connection if it has arrived. Otherwise its arrival ends a select. */
    @Nullable
    SocketChannel accept(Selector selector) throws IOException {
        server.register(selector, SelectionKey.OP_ACCEPT);
        fillers.forEach(Relay::close);
        fillers.clear();
        for (SocketChannel next = server.accept(); next != null; next = server.accept()) {
            if (!fillerPorts.contains(((InetSocketAddress) next.getRemoteAddress()).getPort())) {
                return next;
            }
            Relay.abort(next);
        }
        return null;
    }

    void close() {
        fillers.forEach(Relay::abort);
        Relay.close(server);
    }
}
