package io.murmuration.benchmarks.features;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Keeps one request in flight on each of its connections, from one thread and at a small cost of its own. */
final class HttpLoad implements AutoCloseable {
    private static final String LENGTH = "Content-Length: ";

    private final List<Socket> sockets = new ArrayList<>();
    private final byte[] buffer = new byte[4096];

    HttpLoad(int port, int connections) throws IOException {
        for (int n = 0; n < connections; n++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(30_000);
            sockets.add(socket);
        }
    }

    /** Returns the number of responses. Throws unless each has the status 200. */
    long run(Supplier<String> requests, Duration window) throws IOException {
        long end = System.nanoTime() + window.toNanos();
        for (Socket socket : sockets) {
            send(socket, requests.get());
        }
        long responses = 0;
        for (boolean more = true; more; responses += sockets.size()) {
            more = System.nanoTime() - end < 0;
            for (Socket socket : sockets) {
                receive(socket);
                if (more) {
                    send(socket, requests.get());
                }
            }
        }
        return responses;
    }

    private static void send(Socket socket, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
    }

    private void receive(Socket socket) throws IOException {
        String response = "";
        while (!isComplete(response)) {
            int count = socket.getInputStream().read(buffer);
            if (count < 0) {
                throw new EOFException("The server closed the connection after: " + response);
            }
            response += new String(buffer, 0, count, StandardCharsets.ISO_8859_1);
        }
        if (!response.startsWith("HTTP/1.1 200")) {
            throw new IOException("A request failed: " + response);
        }
    }

    private static boolean isComplete(String response) {
        int headEnd = response.indexOf("\r\n\r\n");
        if (headEnd < 0) {
            return false;
        }
        int digits = response.indexOf(LENGTH) + LENGTH.length();
        return response.length()
                >= headEnd + 4 + Integer.parseInt(response, digits, response.indexOf('\r', digits), 10);
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
