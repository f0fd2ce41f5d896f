package io.murmuration.actor.transport;

import io.murmuration.actor.dispatch.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts and opens this node's {@link Link}s. All its work runs on one {@link EventLoop}. */
public final class LinkPort {
    private static final Logger LOG = LoggerFactory.getLogger(LinkPort.class);

    /** The timeout for a handshake and for the answer to a ping. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The most accepted connections that have not completed the handshake. */
    static final int HANDSHAKES_MAX = 64;

    /** The kernel drops connection attempts beyond this, and a peer would retry only after a second. */
    private static final int BACKLOG = 1_024;

    private final Links links;
    private final String self;
    private final EventLoop loop;
    private final ServerSocketChannel server;
    private final SelectionKey listening;
    private final Acceptor acceptor;
    private final Set<Connection> connections = new HashSet<>();
    /** Accepted connections that have not completed the handshake, oldest first. */
    private final Set<Connection> handshaking = new LinkedHashSet<>();
    /** The last endpoint at which this node reached each peer, by Artery address. */
    private final Map<String, Endpoint> reached = new HashMap<>();

    /** The address at which a process accepts links, and the token of that process. */
    private record Endpoint(InetSocketAddress at, UUID token) {}

    /**
     * Starts listening. Call on the loop's thread.
     *
     * @param self this node's Artery {@code host:port}
     * @param loop the loop that serves the connections
     * @throws IOException if the address cannot be bound
     */
    public LinkPort(Links links, String self, InetSocketAddress bind, EventLoop loop) throws IOException {
        this(links, self, bind, loop, ServerSocketChannel::accept);
    }

    /** Starts listening with a custom {@link Acceptor}, for tests. */
    LinkPort(Links links, String self, InetSocketAddress bind, EventLoop loop, Acceptor acceptor) throws IOException {
        this.links = links;
        this.self = self;
        this.loop = loop;
        this.acceptor = acceptor;
        this.server = ServerSocketChannel.open();
        try {
            server.bind(bind, BACKLOG);
            server.configureBlocking(false);
            listening = loop.register(server, SelectionKey.OP_ACCEPT, key -> accept());
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
        loop.eachSecond(this::checkConnections);
    }

    /** The port that it listens on. */
    public int port() throws IOException {
        return ((InetSocketAddress) server.getLocalAddress()).getPort();
    }

    /**
     * Connects to a peer, unless a link to it is open or being opened. Callable from any thread.
     *
     * @param address the peer's Artery {@code host:port}
     * @param at the address at which the peer accepts links
     */
    public void dial(String address, InetSocketAddress at, UUID token) {
        loop.execute(() -> dial(address, new Endpoint(at, token)));
    }

    /**
     * Like {@link #dial}, to the endpoint at which this node last reached the peer, if any. It does not need Artery: a
     * firewall or NAT that silently dropped the link has dropped Artery's connections too, and those stay dead for
     * about 15 minutes.
     */
    public void dialAgain(String address) {
        loop.execute(() -> {
            Endpoint last = reached.get(address);
            if (last != null) {
                dial(address, last);
            }
        });
    }

    private void dial(String address, Endpoint endpoint) {
        if (!links.other(address).linked()
                && connections.stream()
                        .noneMatch(
                                connection -> endpoint.equals(connection.dialled) && connection.link.other == null)) {
            connect(endpoint);
        }
    }

    /** Closes all connections and stops listening. Callable from any thread. */
    public void close() {
        loop.execute(() -> {
            Set.copyOf(connections).forEach(Connection::end);
            try {
                server.close();
            } catch (IOException e) {
                LOG.debug("Cannot close the link port", e);
            }
        });
    }

    private void accept() {
        try {
            SocketChannel channel = acceptor.accept(server);
            if (channel == null) {
                return;
            }
            // A peer greets at once, so the oldest is the least likely to be one. Refusing the newest instead would
            // let idle connections keep peers out.
            if (handshaking.size() >= HANDSHAKES_MAX) {
                handshaking.iterator().next().end();
            }
            admit(channel);
        } catch (IOException e) {
            // The connection stays in the backlog, so without a free file descriptor the loop would spin on it.
            listen(0);
            LOG.warn("Cannot accept a connection; retrying in 1 s: {}", e.getMessage());
        }
    }

    private void admit(SocketChannel channel) {
        try {
            handshaking.add(begin(channel, null));
        } catch (IOException e) {
            // A probe that was reset already is no reason to stop accepting.
            LOG.debug("Cannot set up an accepted connection", e);
        }
    }

    private void listen(int interest) {
        if (listening.isValid()) {
            listening.interestOps(interest);
        }
    }

    private void connect(Endpoint endpoint) {
        try {
            Connection connection = begin(SocketChannel.open(), endpoint);
            connection.connect(endpoint.at());
        } catch (IOException e) {
            LOG.debug("Cannot connect to {}", endpoint.at(), e);
        }
    }

    private Connection begin(SocketChannel channel, @Nullable Endpoint dialled) throws IOException {
        try {
            Connection connection = new Connection(channel, dialled);
            connections.add(connection);
            return connection;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private void checkConnections() {
        listen(SelectionKey.OP_ACCEPT);
        long now = System.nanoTime();
        for (Connection connection : Set.copyOf(connections)) {
            if (connection.link.isClosed() || connection.link.isSilent(now, TIMEOUT_NANOS)) {
                LOG.debug("{} has failed or timed out", connection.link);
                connection.end();
            }
        }
    }

    /** Accepts incoming connections. */
    @FunctionalInterface
    interface Acceptor {
        /**
         * See {@link ServerSocketChannel#accept}.
         *
         * @param server a non-blocking server channel
         * @return the connection, or null if none is pending
         * @throws IOException if accepting fails, for example for lack of file descriptors
         */
        @Nullable
        SocketChannel accept(ServerSocketChannel server) throws IOException;
    }

    /** One connection, and the peer that is expected at its other end. */
    private final class Connection {
        private final SocketChannel channel;
        private final SelectionKey key;
        private final Link link;
        /** Null for an incoming connection. */
        private final @Nullable Endpoint dialled;

        Connection(SocketChannel channel, @Nullable Endpoint dialled) throws IOException {
            this.channel = channel;
            this.dialled = dialled;
            this.link = new Link(channel, () -> loop.execute(this::changed));
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            int interest = dialled == null ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT;
            this.key = loop.register(channel, interest, this::ready);
        }

        private void ready(SelectionKey ready) {
            try {
                if (ready.isConnectable()) {
                    connected();
                }
                if (ready.isValid() && ready.isWritable()) {
                    link.writable();
                }
                if (ready.isValid() && ready.isReadable()) {
                    link.readable(this::read);
                }
            } catch (IOException | RuntimeException e) {
                if (e instanceof ProtocolException && link.other != null) {
                    LOG.warn(
                            "{} is closed and will be reopened: {} If this recurs, check the"
                                    + " network between the nodes.",
                            link,
                            e.getMessage());
                } else {
                    LOG.debug("{} is closing", link, e);
                }
                end();
            }
        }

        void connect(InetSocketAddress at) {
            try {
                if (channel.connect(at)) {
                    connected();
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("Cannot connect to {}", at, e);
                end();
            }
        }

        private void connected() throws IOException {
            channel.finishConnect();
            changed();
            if (dialled != null) {
                link.frame(greeting(dialled.token()));
            }
        }

        /** Closes a failed connection, or updates the operations that the selector waits for. */
        private void changed() {
            if (link.isClosed()) {
                end();
            } else if (key.isValid()) {
                key.interestOps(link.interest());
            }
        }

        private void read(ByteBuffer frame) throws IOException {
            if (link.other != null) {
                links.received(frame);
                return;
            }
            String sender = LinkGreeting.decode(frame, dialled == null ? links.token : dialled.token())
                    .sender();
            handshaking.remove(this);
            if (dialled == null) {
                link.frame(greeting(links.token));
            } else {
                reached.put(sender, dialled);
            }
            for (Connection older : Set.copyOf(connections)) {
                if (older.link.other == links.other(sender)) {
                    older.end();
                }
            }
            links.opened(sender, link);
            LOG.info("Opened a TCP link with {}", sender);
        }

        private byte[] greeting(UUID token) {
            return new LinkGreeting(token, self).encode();
        }

        void end() {
            connections.remove(this);
            handshaking.remove(this);
            links.closed(link);
            link.close();
            key.cancel();
            try {
                channel.close();
            } catch (IOException e) {
                LOG.debug("Cannot close {}", link, e);
            }
        }
    }
}
