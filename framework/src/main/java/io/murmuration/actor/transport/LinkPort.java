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

/** Takes and makes this node's {@link Link}s; all of it runs on one {@link EventLoop}. */
public final class LinkPort {
    private static final Logger LOG = LoggerFactory.getLogger(LinkPort.class);

    /** So long a greeting, and the answer to whether the other end is there, may take. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The most accepted connections that have not completed the handshake. */
    static final int STRANGERS_MAX = 64;

    /** The kernel drops connection attempts beyond this, and a peer would retry only after a second. */
    private static final int BACKLOG = 1_024;

    private final Links links;
    private final String self;
    private final EventLoop loop;
    private final ServerSocketChannel server;
    private final SelectionKey listening;
    private final Acceptor acceptor;
    private final Set<Call> calls = new HashSet<>();
    /** Accepted connections that have not completed the handshake, oldest first. */
    private final Set<Call> strangers = new LinkedHashSet<>();
    /** Who was connected with from here, by Artery's address. */
    private final Map<String, Place> reached = new HashMap<>();

    /** Where a process took a connection, and the token of its life. */
    private record Place(InetSocketAddress at, UUID token) {}

    /**
     * Listens.
     *
     * @param links whose connections these are
     * @param self this node's {@code host:port} of Artery's
     * @param bind where to listen
     * @param loop the loop on whose thread this is
     * @throws IOException if one cannot listen there
     */
    public LinkPort(Links links, String self, InetSocketAddress bind, EventLoop loop) throws IOException {
        this(links, self, bind, loop, ServerSocketChannel::accept);
    }

    /** The same; a test says what becomes of who connects. */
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
        loop.eachSecond(this::look);
    }

    /** Where it listens. */
    public int port() throws IOException {
        return ((InetSocketAddress) server.getLocalAddress()).getPort();
    }

    /**
     * Makes a connection with the process at that address of Artery's, unless there is one. Any thread.
     *
     * @param address Artery's
     * @param at where it takes connections
     * @param token of the process's life
     */
    public void dial(String address, InetSocketAddress at, UUID token) {
        loop.execute(() -> dial(address, new Place(at, token)));
    }

    /**
     * The same where the process was reached last, if it was from here: something in between that has silently
     * forgotten all connections has forgotten those of Artery too, by which nothing is heard for a quarter of an hour
     * then.
     */
    public void dialAgain(String address) {
        loop.execute(() -> {
            Place last = reached.get(address);
            if (last != null) {
                dial(address, last);
            }
        });
    }

    private void dial(String address, Place place) {
        if (!links.other(address).linked()
                && calls.stream().noneMatch(call -> place.equals(call.dialled) && call.link.other == null)) {
            connect(place);
        }
    }

    /** Ends all connections and listens no more. Any thread. */
    public void close() {
        loop.execute(() -> {
            Set.copyOf(calls).forEach(Call::end);
            try {
                server.close();
            } catch (IOException e) {
                LOG.debug("Cannot close", e);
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
            if (strangers.size() >= STRANGERS_MAX) {
                strangers.iterator().next().end();
            }
            admit(channel);
        } catch (IOException e) {
            // Who has connected waits on, and without a free file descriptor the loop would try that all the time.
            listen(0);
            LOG.warn("Cannot take a connection, and tries again in a second: {}", e.getMessage());
        }
    }

    private void admit(SocketChannel channel) {
        try {
            strangers.add(begin(channel, null));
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

    private void connect(Place place) {
        try {
            Call call = begin(SocketChannel.open(), place);
            call.connect(place.at());
        } catch (IOException e) {
            LOG.debug("Cannot connect with {}", place.at(), e);
        }
    }

    private Call begin(SocketChannel channel, @Nullable Place dialled) throws IOException {
        try {
            Call call = new Call(channel, dialled);
            calls.add(call);
            return call;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private void look() {
        listen(SelectionKey.OP_ACCEPT);
        long now = System.nanoTime();
        for (Call call : Set.copyOf(calls)) {
            if (call.link.isClosed() || call.link.isSilent(now, PATIENCE_NANOS)) {
                LOG.debug("{} is silent", call.link);
                call.end();
            }
        }
    }

    /** Takes who has connected. */
    @FunctionalInterface
    interface Acceptor {
        /**
         * See {@link ServerSocketChannel#accept}.
         *
         * @param server not blocking
         * @return null if nobody has connected
         * @throws IOException if there is no file descriptor left, for example
         */
        @Nullable
        SocketChannel accept(ServerSocketChannel server) throws IOException;
    }

    /** One connection, and who is expected at the other end. */
    private final class Call {
        private final SocketChannel channel;
        private final SelectionKey key;
        private final Link link;
        /** Null if the other side has connected. */
        private final @Nullable Place dialled;

        Call(SocketChannel channel, @Nullable Place dialled) throws IOException {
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
                    LOG.debug("{} ends", link, e);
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
                LOG.debug("Cannot connect with {}", at, e);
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

        /** It is broken, or there is something to write or no more. */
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
            String speaker = LinkGreeting.decode(frame, dialled == null ? links.token : dialled.token())
                    .speaker();
            strangers.remove(this);
            if (dialled == null) {
                link.frame(greeting(links.token));
            } else {
                reached.put(speaker, dialled);
            }
            for (Call older : Set.copyOf(calls)) {
                if (older.link.other == links.other(speaker)) {
                    older.end();
                }
            }
            links.opened(speaker, link);
            LOG.info("Connected with {} beside Artery", speaker);
        }

        private byte[] greeting(UUID token) {
            return new LinkGreeting(token, self).encode();
        }

        void end() {
            calls.remove(this);
            strangers.remove(this);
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
