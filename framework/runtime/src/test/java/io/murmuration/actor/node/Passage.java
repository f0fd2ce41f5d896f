package io.murmuration.actor.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A proxy for a node's port. */
final class Passage implements AutoCloseable {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ServerSocket entrance = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger lives = new AtomicInteger();
    private final int exit;

    Passage() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            exit = free.getLocalPort();
        }
        var _ = threads.submit(this::take);
    }

    private boolean take() throws IOException {
        while (!entrance.isClosed()) {
            Socket in = entrance.accept();
            Socket out = new Socket(InetAddress.getLoopbackAddress(), exit);
            sockets.addAll(List.of(in, out));
            int life = lives.get();
            var unusedThere = threads.submit(() -> pass(in, out, life));
            var unusedBack = threads.submit(() -> pass(out, in, life));
        }
        return true;
    }

    private boolean pass(Socket from, Socket to, int life) throws IOException {
        byte[] buffer = new byte[8_192];
        for (int read = from.getInputStream().read(buffer);
                read >= 0;
                read = from.getInputStream().read(buffer)) {
            if (life == lives.get()) {
                to.getOutputStream().write(buffer, 0, read);
            }
        }
        if (life == lives.get()) {
            to.close();
        }
        return true;
    }

    int port() {
        return entrance.getLocalPort();
    }

    /** The port to which connections are forwarded. */
    int exit() {
        return exit;
    }

    String config() {
        return "pekko.remote.artery.bind { hostname = \"127.0.0.1\", port = " + exit + " }";
    }

    int connections() {
        return sockets.size() / 2;
    }

    /** Drops all further data on the existing connections. */
    void forget() {
        lives.incrementAndGet();
    }

    @Override
    public void close() throws IOException {
        entrance.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdownNow();
    }
}
