package io.murmuration.testkit.jvm;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A child's side of the {@link Relay}. For each connection attempt it opens a control connection, sends the target, and
 * receives the port of a {@link RelayGate} to connect to instead. The relay sends one more byte when it is done with
 * the attempt, and the child closes the control connection to give the attempt up. Thread-safe.
 */
final class RelayClient {
    /** A request is the node's id, the target's port, and its address, padded and preceded by its length. */
    static final int REQUEST_BYTES = 4 + 4 + 1 + 16;

    /** The answer in place of a port if nothing listens at the target. */
    static final int REFUSED = -1;

    private static final int TIMEOUT_MILLIS = 60_000;
    private static final long SWEEP_NANOS = 50_000_000;

    private final int node;
    private final InetSocketAddress relay;
    /** The control connections, each with the test of whether the application still has its socket open. */
    private final Map<Socket, BooleanSupplier> attempts = new ConcurrentHashMap<>();

    private final Thread sweeper = new Thread(this::sweep, "network-agent");

    /** Permits one connection to a gate, for as long as the control connection is open. */
    record Ticket(Socket control, InetSocketAddress gate) {}

    RelayClient(int node, int relayPort) throws IOException {
        this.node = node;
        this.relay = loopback(relayPort);
        sweeper.setDaemon(true);
        sweeper.start();
    }

    /** Always IPv4, because the two JVMs may prefer different protocols. */
    static InetSocketAddress loopback(int port) throws IOException {
        return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
    }

    boolean isAt(InetSocketAddress address) {
        return relay.equals(address);
    }

    /** Waits for the relay's answer, which does not depend on any node. */
    Ticket request(InetSocketAddress target) throws IOException {
        byte[] host = target.getAddress().getAddress();
        ByteBuffer request = ByteBuffer.allocate(REQUEST_BYTES);
        request.putInt(node).putInt(target.getPort()).put((byte) host.length).put(host);
        Socket control = new Socket(Proxy.NO_PROXY);
        int port;
        try {
            control.setSoLinger(true, 0); // No TIME_WAIT, which would use up the ephemeral ports sooner.
            control.setSoTimeout(TIMEOUT_MILLIS);
            control.connect(relay, TIMEOUT_MILLIS);
            control.getOutputStream().write(request.array());
            port = new DataInputStream(control.getInputStream()).readInt();
        } catch (IOException e) {
            control.close();
            // Not a ConnectException, which would claim that the target is down.
            throw new SocketException("The JvmNetwork's relay at " + relay + " does not answer (" + e.getClass()
                    + "). The JVM that called jvmOptions must keep running.");
        }
        if (port == REFUSED) {
            control.close();
            throw new ConnectException("Connection refused");
        }
        return new Ticket(control, loopback(port));
    }

    /** Keeps an attempt until the relay is done with it or the application no longer wants it. */
    void keepWhile(Ticket ticket, BooleanSupplier wanted) {
        attempts.put(ticket.control(), wanted);
        LockSupport.unpark(sweeper);
    }

    private void sweep() {
        while (true) {
            attempts.entrySet().removeIf(attempt -> closeIfOver(attempt.getKey(), attempt.getValue()));
            LockSupport.parkNanos(attempts.isEmpty() ? Long.MAX_VALUE : SWEEP_NANOS);
        }
    }

    private static boolean closeIfOver(Socket control, BooleanSupplier wanted) {
        try {
            if (control.getInputStream().available() == 0 && wanted.getAsBoolean()) {
                return false;
            }
        } catch (IOException broken) {
            // The relay has ended.
        }
        try {
            control.close();
        } catch (IOException ignored) {
            // The descriptor is released anyway.
        }
        return true;
    }
}
