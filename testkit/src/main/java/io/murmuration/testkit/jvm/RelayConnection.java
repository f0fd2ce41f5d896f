package io.murmuration.testkit.jvm;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/** Joins the sockets of two nodes with a {@link RelayPipe} in each direction. Not thread-safe. */
final class RelayConnection {
    private final SocketChannel client;
    private final SocketChannel server;
    private final RelayPipe toServer;
    private final RelayPipe toClient;
    private final SelectionKey clientKey;
    private final SelectionKey serverKey;

    RelayConnection(SocketChannel client, SocketChannel server, RelayRoute route, Selector selector)
            throws IOException {
        this.client = client;
        this.server = server;
        this.toServer = new RelayPipe(client, server, route);
        this.toClient = new RelayPipe(server, client, route.reverse());
        this.clientKey = register(client, toServer, selector);
        this.serverKey = register(server, toClient, selector);
    }

    private static SelectionKey register(SocketChannel source, RelayPipe pipe, Selector selector) throws IOException {
        try {
            source.setOption(StandardSocketOptions.TCP_NODELAY, true);
        } catch (IOException alreadyReset) {
            // macOS refuses options on such a socket. The first read reports the reset.
        }
        return source.configureBlocking(false).register(selector, SelectionKey.OP_READ, pipe);
    }

    /** Delivers what is due, and returns the nanoseconds until more is. */
    long advance(NetworkRules rules, long now, ByteBuffer scratch) {
        long waitNanos = Math.min(toServer.deliver(rules, now), toClient.deliver(rules, now));
        if (toServer.isBroken()) {
            toClient.sourceFailed(scratch);
        }
        if (toClient.isBroken()) {
            toServer.sourceFailed(scratch);
        }
        if (toServer.isResetDue() || toClient.isResetDue()) {
            reset();
        } else if (toServer.isFinished() && toClient.isFinished()) {
            Relay.close(client);
            Relay.close(server);
        } else {
            clientKey.interestOps(toServer.sourceInterest() | toClient.sinkInterest());
            serverKey.interestOps(toClient.sourceInterest() | toServer.sinkInterest());
        }
        return waitNanos;
    }

    boolean isClosed() {
        return !client.isOpen();
    }

    void reset() {
        Relay.abort(client);
        Relay.abort(server);
    }
}
