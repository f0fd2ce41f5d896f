package io.murmuration.testkit.jvm;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** A child that does socket calls on request. It answers a failed call with the simple name of the exception. */
final class SocketMain {
    private static final int BLOCK = 1 << 16;

    private final Map<String, Socket> sockets = new ConcurrentHashMap<>();
    private final Map<String, ServerSocket> servers = new ConcurrentHashMap<>();
    private final AtomicLong flooded = new AtomicLong();

    private SocketMain() {}

    public static void main(String[] args) throws InterruptedException {
        SocketMain child = new SocketMain();
        ExecutorService threads = Executors.newCachedThreadPool();
        JvmChild.serve(request -> CompletableFuture.supplyAsync(() -> child.answer(request.split(" ", -1)), threads));
        JvmChild.ready("");
        Thread.currentThread().join();
    }

    private String answer(String[] words) {
        try {
            return String.valueOf(call(words[0], words[1], words.length > 2 ? Integer.parseInt(words[2]) : 0));
        } catch (Exception e) {
            return e.getClass().getSimpleName();
        }
    }

    /** A name is {@code host:port} for the socket that connects or listens, and also for the last one accepted. */
    private Object call(String verb, String name, int number) throws Exception {
        Socket socket = sockets.get(name);
        switch (verb) {
            case "listen" -> {
                ServerSocket server = new ServerSocket();
                server.bind(address(name));
                String bound = address(name).getHostString() + ":" + server.getLocalPort();
                servers.put(bound, server);
                return bound;
            }
            case "accept" -> sockets.put(name, servers.get(name).accept());
            case "connect" -> sockets.put(name, connect(address(name), number));
            case "peer" -> {
                return socket.getInetAddress().getHostAddress() + ":" + socket.getPort();
            }
            case "send" -> socket.getOutputStream().write(number);
            case "receive" -> {
                socket.setSoTimeout(number);
                return socket.getInputStream().read();
            }
            case "finish" -> socket.shutdownOutput();
            case "abort" -> {
                socket.setSoLinger(true, 0);
                socket.close();
            }
            case "flood" -> flood(socket, number);
            case "flooded" -> {
                return flooded.get();
            }
            case "descriptors" -> {
                return descriptors();
            }
            case "drain" -> drain(socket, number);
            case "dial" -> dial(address(name), number);
            case "answer" -> answerAll(servers.get(name), number);
            case "dial-async" -> {
                try (AsynchronousSocketChannel channel = AsynchronousSocketChannel.open()) {
                    channel.connect(address(name)).get();
                }
            }
            case "datagram" -> {
                try (DatagramSocket udp = new DatagramSocket()) {
                    udp.connect(address(name));
                    udp.send(new DatagramPacket(new byte[1], 1));
                }
            }
            default -> throw new IllegalArgumentException(verb);
        }
        return "ok";
    }

    private static Socket connect(InetSocketAddress address, int timeoutMillis) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(address, timeoutMillis);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private void flood(Socket socket, int blocks) throws IOException {
        for (int i = 0; i < blocks; i++) {
            socket.getOutputStream().write(block(i));
            flooded.incrementAndGet();
        }
    }

    private static void drain(Socket socket, int blocks) throws IOException {
        socket.setSoTimeout(0);
        InputStream in = socket.getInputStream();
        for (int i = 0; i < blocks; i++) {
            if (!Arrays.equals(in.readNBytes(BLOCK), block(i))) {
                throw new IllegalStateException("Block " + i + " differs.");
            }
        }
    }

    private static byte[] block(int index) {
        ByteBuffer block = ByteBuffer.allocate(BLOCK);
        while (block.hasRemaining()) {
            block.putInt(index).putInt(block.position());
        }
        return block.array();
    }

    /** Sends a byte on each of many connections, and closes each at once. */
    private static void dial(InetSocketAddress address, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            try (SocketChannel channel = SocketChannel.open(address)) {
                channel.write(ByteBuffer.allocate(1));
            }
        }
    }

    private static void answerAll(ServerSocket server, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            try (Socket socket = server.accept()) {
                if (socket.getInputStream().readAllBytes().length != 1) {
                    throw new IllegalStateException("Connection " + i + " lost its byte.");
                }
            }
        }
    }

    static long descriptors() {
        return ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getOpenFileDescriptorCount();
    }

    static InetSocketAddress address(String name) {
        int colon = name.indexOf(':');
        return new InetSocketAddress(name.substring(0, colon), Integer.parseInt(name.substring(colon + 1)));
    }
}
