package io.murmuration.bootstrap;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Forwards TCP connections from one loopback port to another, as a container's port mapping does. */
public final class PortForwarder implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger connections = new AtomicInteger();
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
    private final ServerSocket server;

    public PortForwarder(int from, int to) throws IOException {
        server = new ServerSocket(from, 0, LOOPBACK);
        threads.execute(() -> {
            while (!server.isClosed()) {
                try {
                    forward(server.accept(), to);
                } catch (IOException closedOrRefused) {
                    // The client retries.
                }
            }
        });
    }

    /** The number of connections that have reached the target. */
    int connections() {
        return connections.get();
    }

    private void forward(Socket client, int to) throws IOException {
        try {
            Socket target = new Socket(LOOPBACK, to);
            connections.incrementAndGet();
            clients.add(client);
            threads.execute(() -> copy(client, target));
            threads.execute(() -> copy(target, client));
        } catch (IOException refused) {
            client.close();
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // Either end closes both.
        }
    }

    /** Refuses new connections and closes the open ones. */
    public void cut() throws IOException {
        server.close();
        for (Socket client : clients) {
            client.close();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdown();
    }
}
