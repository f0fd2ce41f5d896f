package io.murmuration.testkit.jvm;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Carries the connections that this JVM's children open to other nodes, on one thread. It runs outside the children
 * because the kernel closes the sockets of a killed process, and a partition must hide that from the other side.
 */
final class Relay {
    /** How soon healing takes effect without any traffic. New faults take effect at once. */
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long DELETION_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Map<Path, Relay> RUNNING = new ConcurrentHashMap<>();

    private final Path directory;
    private final PortRecords ports;
    private final NetworkRulesFile.Follower rules;
    private final Selector selector;
    private final ServerSocketChannel server;
    private final Thread thread = new Thread(this::run, "network-relay");
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(64 << 10);
    private final List<RelayAttempt> attempts = new ArrayList<>();
    private final List<RelayConnection> connections = new ArrayList<>();
    private volatile boolean stopped;

    private Relay(Path directory) throws IOException {
        this.directory = directory;
        this.ports = new PortRecords(directory);
        this.rules = new NetworkRulesFile(directory).follow();
        this.selector = Selector.open();
        this.server = ServerSocketChannel.open().bind(RelayClient.loopback(0), 1_024);
        server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    }

    /** Returns this JVM's relay for a network, and starts it if necessary. */
    static synchronized Relay of(Path directory) throws IOException {
        Relay relay = RUNNING.get(directory);
        if (relay == null || relay.rules.isDeleted()) {
            relay = new Relay(directory);
            RUNNING.put(directory, relay);
            relay.thread.setDaemon(true);
            relay.thread.start();
        }
        return relay;
    }

    /** Ends this JVM's relay for a network, if any, and waits until its sockets are closed. */
    static void stop(Path directory) {
        Relay relay = RUNNING.remove(directory);
        if (relay != null) {
            relay.stopped = true;
            try {
                relay.thread.join(TimeUnit.SECONDS.toMillis(10));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    int port() {
        return server.socket().getLocalPort();
    }

    private void run() {
        try (rules;
                selector;
                server) {
            long checkedAt = System.nanoTime();
            long waitNanos = TICK_NANOS;
            while (!stopped) {
                selector.select(this::ready, Math.max(1, (waitNanos + 999_999) / 1_000_000));
                waitNanos = advance();
                if (System.nanoTime() - checkedAt > DELETION_CHECK_NANOS) {
                    checkedAt = System.nanoTime();
                    if (rules.isDeleted()) {
                        break;
                    }
                }
            }
        } catch (IOException | RuntimeException e) {
            System.err.println("The relay of the network in " + directory + " failed; its nodes are cut off: " + e);
        } finally {
            RUNNING.remove(directory, this);
            attempts.forEach(RelayAttempt::close);
            connections.forEach(RelayConnection::reset);
        }
    }

    private void ready(SelectionKey key) {
        if (key.attachment() instanceof RelayPipe pipe) {
            if (key.isReadable()) {
                pipe.read(scratch);
            }
        } else if (key.channel().equals(server)) {
            accept();
        }
    }

    private void accept() {
        try {
            SocketChannel control = server.accept();
            if (control != null) {
                attempts.add(new RelayAttempt(control, selector, ports, connections::add));
            }
        } catch (IOException e) {
            throw new IllegalStateException("Cannot accept a connection: " + e, e);
        }
    }

    /**
     * Does all that the rules allow, and returns how long to wait. The rules are read after the sockets, so nothing
     * that was sent after a fault was set can pass under the earlier rules.
     */
    private long advance() throws IOException {
        attempts.forEach(RelayAttempt::read);
        NetworkRules latest = rules.latest();
        long now = System.nanoTime();
        attempts.removeIf(attempt -> !attempt.advance(latest, now));
        long waitNanos = TICK_NANOS;
        for (RelayConnection connection : connections) {
            waitNanos = Math.min(waitNanos, connection.advance(latest, now, scratch));
        }
        connections.removeIf(RelayConnection::isClosed);
        return waitNanos;
    }

    /** Closes a socket so that its peer sees a reset. */
    static void abort(SocketChannel channel) {
        try (channel) {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException alreadyEnded) {
            // The descriptor is released anyway.
        }
    }

    static void close(Channel channel) {
        try {
            channel.close();
        } catch (IOException ignored) {
            // The descriptor is released anyway.
        }
    }
}
