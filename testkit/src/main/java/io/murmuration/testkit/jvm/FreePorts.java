package io.murmuration.testkit.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Finds free ports on 127.0.0.1. They lie below the ephemeral port range, so an outgoing connection cannot take one
 * before a child binds it or while a killed child is down. A JVM never returns the same port twice, nor one that
 * another running JVM has returned. Thread-safe.
 */
public final class FreePorts {
    private static final Path EPHEMERAL = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
    private static final int LOWEST = 10_000;
    private static final int EPHEMERAL_UNLESS_KNOWN = 32_768;
    private static final int HIGHEST = 60_000;
    private static final int ROOM = 1_000;

    private static final Set<Integer> GIVEN = new HashSet<>();

    /** A JVM locks the byte at each port that it returns, until it exits. Null if the file cannot be opened. */
    private static final @Nullable FileChannel RESERVATIONS = openReservations();

    private FreePorts() {}

    /**
     * Finds distinct free ports. All are bound at once and then released together.
     *
     * @param count the number of ports, 1 to 100
     * @return the ports
     * @throws IllegalStateException if too few ports are free
     * @throws IllegalArgumentException if the count is out of range
     */
    public static synchronized List<Integer> take(int count) {
        if (count < 1 || count > 100) {
            throw new IllegalArgumentException("Asked for " + count + " ports; request 1 to 100.");
        }
        int end = end();
        List<ServerSocket> held = new ArrayList<>();
        try {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, end);
            for (int tried = 0; tried < end - LOWEST && held.size() < count; tried++) {
                port = port + 1 < end ? port + 1 : LOWEST;
                ServerSocket socket = GIVEN.add(port) && reserve(port) ? listen(port) : null;
                if (socket != null) {
                    held.add(socket);
                }
            }
            if (held.size() < count) {
                throw new IllegalStateException("Only " + held.size() + " of " + count + " ports between " + LOWEST
                        + " and " + end + " are free on 127.0.0.1.");
            }
            return held.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            held.forEach(FreePorts::release);
        }
    }

    /** The exclusive upper bound of the ports, which is normally the start of the ephemeral range. */
    static int end() {
        int ephemeral = EPHEMERAL_UNLESS_KNOWN;
        // Read it in one call: this procfs file reports no size, and a second read returns nothing.
        try (InputStream range = Files.newInputStream(EPHEMERAL)) {
            ephemeral = Integer.parseInt(new String(range.readNBytes(64), StandardCharsets.US_ASCII)
                    .strip()
                    .split("\\s+", -1)[0]);
        } catch (IOException | NumberFormatException unknown) {
            // Not Linux. The ephemeral range of other systems starts even higher.
        }
        // If the ephemeral range leaves no room below it, use ports inside it and accept the risk of a collision.
        return ephemeral >= LOWEST + ROOM ? Math.min(ephemeral, HIGHEST) : HIGHEST;
    }

    private static @Nullable FileChannel openReservations() {
        try {
            Path file = Path.of(System.getProperty("java.io.tmpdir"), "murmuration-ports.lock");
            return FileChannel.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        } catch (IOException ofAnotherUser) {
            return null;
        }
    }

    /** A port that another JVM has returned is unbound until its node starts, and while that node is down. */
    private static boolean reserve(int port) {
        try {
            return RESERVATIONS == null || RESERVATIONS.tryLock(port, 1, false) != null;
        } catch (IOException | OverlappingFileLockException unavailable) {
            return true;
        }
    }

    private static @Nullable ServerSocket listen(int port) {
        try {
            ServerSocket socket = new ServerSocket();
            try {
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                return socket;
            } catch (IOException taken) {
                socket.close();
                return null;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("No socket can be opened.", e);
        }
    }

    private static void release(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException("Port " + socket.getLocalPort() + " cannot be released.", e);
        }
    }
}
