package io.murmuration.bootstrap;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Forwards connections from one loopback port to another, and keeps each open whatever its ends do. */
final class LingeringProxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final ServerSocket server;
    private volatile boolean reads = true;
    private volatile boolean halfClosed;

    LingeringProxy(int from, int to) throws IOException {
        server = new ServerSocket(from, 0, LOOPBACK);
        threads.execute(() -> {
            try {
                while (true) {
                    Socket client = server.accept();
                    sockets.add(client);
                    threads.execute(() -> forward(client, to));
                }
            } catch (IOException closed) {
                // The test is over.
            }
        });
    }

    /** Whether a client has closed its side of a connection that it had used. */
    boolean sawHalfClose() {
        return halfClosed;
    }

    void stopReading() {
        reads = false;
    }

    private void forward(Socket client, int to) {
        try {
            Socket target = new Socket(LOOPBACK, to);
            sockets.add(target);
            target.setTcpNoDelay(true);
            threads.execute(() -> copy(target, client));
            if (copy(client, target)) {
                halfClosed = true;
            }
        } catch (IOException refused) {
            // The client does not learn of it.
        }
    }

    /** Returns whether the source sent something and then closed its side. */
    private boolean copy(Socket from, Socket to) {
        byte[] buffer = new byte[8192];
        try {
            for (boolean sent = false; reads; sent = true) {
                int count = from.getInputStream().read(buffer);
                if (count < 0) {
                    return sent;
                }
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException reset) {
            // The other end does not learn of it.
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdown();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
