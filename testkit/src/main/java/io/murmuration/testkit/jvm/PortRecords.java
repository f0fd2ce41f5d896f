package io.murmuration.testkit.jvm;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Records which node listens on which address, in one file each. A record outlives its process, because a partition
 * must also hide that a node is dead. The next node that binds the address replaces it. Thread-safe.
 */
final class PortRecords {
    private final Path directory;

    /** The node that last bound an address, and its process. */
    record Owner(int node, long pid) {
        boolean isAlive() {
            return ProcessHandle.of(pid).isPresent();
        }
    }

    PortRecords(Path network) {
        this.directory = network.resolve("ports");
    }

    /** Records that this process has bound the address. */
    void add(InetSocketAddress bound, int node) throws IOException {
        long pid = ProcessHandle.current().pid();
        byte[] record = ByteBuffer.allocate(12).putInt(node).putLong(pid).array();
        Path next = Files.createDirectories(directory).resolve(Long.toString(pid));
        synchronized (this) {
            Files.write(next, record);
            Files.move(next, file(bound.getAddress(), bound.getPort()), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** The node that a connection to this address would reach, or would have reached while it ran. */
    @Nullable
    Owner owner(InetSocketAddress target) throws IOException {
        InetAddress host = target.getAddress();
        Owner exact = read(file(host, target.getPort()));
        Owner wildcard = read(file(null, target.getPort()));
        if (wildcard == null || !(host.isLoopbackAddress() || NetworkInterface.getByInetAddress(host) != null)) {
            return exact;
        }
        return exact != null && (exact.isAlive() || !wildcard.isAlive()) ? exact : wildcard;
    }

    private Path file(@Nullable InetAddress host, int port) {
        String name = host == null || host.isAnyLocalAddress()
                ? "any"
                : HexFormat.of().formatHex(host.getAddress());
        return directory.resolve(name + "-" + port);
    }

    private static @Nullable Owner read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return null;
        }
        ByteBuffer record = ByteBuffer.wrap(Files.readAllBytes(file));
        return new Owner(record.getInt(), record.getLong());
    }
}
