package io.murmuration.testkit.jvm;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves one request of a {@link RelayClient}. It connects to the target before it lets the child connect, so that the
 * child's attempt succeeds, is refused or hangs as it would on a real network. Not thread-safe.
 */
final class RelayAttempt {
    /** The longest that the child's thread waits for a target whose backlog is full. The attempt then hangs. */
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The pause before the target is tried again, if its refusal could not reach the child. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final SocketChannel control;
    private final Selector selector;
    private final PortRecords ports;
    private final Consumer<RelayConnection> established;
    /** One byte longer than a request, so that a read can still report the end of the stream. */
    private final ByteBuffer request = ByteBuffer.allocate(RelayClient.REQUEST_BYTES + 1);

    private boolean abandoned;
    private @Nullable Target target;
    private @Nullable SocketChannel upstream;
    private @Nullable RelayGate gate;
    private long dialAt;

    /** The destination of an attempt, and its record if that is of a dead process. */
    private record Target(InetSocketAddress address, RelayRoute route, PortRecords.@Nullable Owner stale) {}

    RelayAttempt(SocketChannel control, Selector selector, PortRecords ports, Consumer<RelayConnection> established)
            throws IOException {
        this.control = control;
        this.selector = selector;
        this.ports = ports;
        this.established = established;
        control.configureBlocking(false).register(selector, SelectionKey.OP_READ);
    }

    void read() {
        try {
            abandoned = control.read(request) < 0 || !request.hasRemaining();
        } catch (IOException reset) {
            abandoned = true;
        }
    }

    /** Does what the rules allow, and returns false once the attempt is over and closed. */
    boolean advance(NetworkRules rules, long now) {
        try {
            if (abandoned) {
                // The child may have connected, sent and closed already.
                admit();
            } else if (request.position() < RelayClient.REQUEST_BYTES || step(rules, now)) {
                return true;
            } else {
                control.write(ByteBuffer.allocate(1));
            }
        } catch (IOException | RuntimeException e) {
            read();
            if (!abandoned) {
                System.err.println("The network's relay cannot serve a connection to " + target + ": " + e);
            }
        }
        close();
        return false;
    }

    private boolean step(NetworkRules rules, long now) throws IOException {
        if (target == null) {
            target = parse();
            dialAt = now;
        }
        // Another program may have taken over a dead node's port, and no fault applies to that. So try it once.
        boolean probe = target.stale() != null && gate == null;
        try {
            if (upstream == null
                    && now - dialAt >= 0
                    && (probe || !target.route().isBlocked(rules))) {
                dial(target.address());
            }
            if (upstream != null && upstream.isConnectionPending() && upstream.finishConnect()) {
                upstream.register(selector, 0);
            }
        } catch (SocketException refused) {
            hangUp(now);
            if (!target.route().isBlocked(rules) && !target.route().reverse().isBlocked(rules)) {
                if (gate == null) {
                    answer(RelayClient.REFUSED);
                }
                return false;
            }
        }
        if (isConnected()) {
            target = identified(target);
            if (gate == null && target.route().isBlocked(rules)) {
                hangUp(now);
            }
        }
        if (gate == null && (upstream == null || isConnected() || now - dialAt > ANSWER_NANOS)) {
            gate = new RelayGate();
            answer(gate.listen(!isConnected()));
        }
        return !admit();
    }

    private Target parse() throws IOException {
        byte[] host = new byte[request.get(8)];
        request.get(9, host);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getByAddress(host), request.getInt(4));
        PortRecords.Owner owner = ports.owner(address);
        if (owner == null) {
            throw new IOException("No node has listened on " + address + ".");
        }
        RelayRoute route = new RelayRoute(request.getInt(0), owner.node(), address.getPort());
        return new Target(address, route, owner.isAlive() ? null : owner);
    }

    /** Finds out who has accepted the connection. A node would have replaced a stale record before it listened. */
    private Target identified(Target before) throws IOException {
        if (before.stale() == null) {
            return before;
        }
        PortRecords.Owner owner = ports.owner(before.address());
        int from = before.route().from();
        // No fault applies between a node and itself.
        int to = owner == null || owner.equals(before.stale()) ? from : owner.node();
        return new Target(
                before.address(), new RelayRoute(from, to, before.route().port()), null);
    }

    private void dial(InetSocketAddress address) throws IOException {
        try {
            upstream = SocketChannel.open();
        } catch (SocketException e) {
            throw new IOException("Cannot open a socket: " + e.getMessage(), e); // This is no refusal.
        }
        upstream.configureBlocking(false);
        if (!upstream.connect(address)) {
            upstream.register(selector, SelectionKey.OP_CONNECT);
        }
    }

    private boolean isConnected() {
        return upstream != null && upstream.isConnected();
    }

    private void hangUp(long now) {
        if (upstream != null) {
            Relay.close(upstream);
            upstream = null;
        }
        dialAt = now + RETRY_NANOS;
    }

    private void answer(int port) throws IOException {
        control.write(ByteBuffer.allocate(4).putInt(0, port));
    }

    /** Joins the two sides, if both are there. */
    private boolean admit() throws IOException {
        SocketChannel child = gate != null && isConnected() ? gate.accept(selector) : null;
        if (child == null) {
            return false;
        }
        try {
            RelayRoute route = Objects.requireNonNull(target).route();
            established.accept(new RelayConnection(child, Objects.requireNonNull(upstream), route, selector));
        } catch (IOException e) {
            Relay.abort(child);
            throw e;
        }
        upstream = null;
        return true;
    }

    void close() {
        hangUp(0);
        if (gate != null) {
            gate.close();
        }
        Relay.close(control);
    }
}
