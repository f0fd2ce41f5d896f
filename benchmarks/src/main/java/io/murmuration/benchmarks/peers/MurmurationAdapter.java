package io.murmuration.benchmarks.peers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** Runs Murmuration through {@code benchmarks/node}, whose path is in the system property {@code benchmarks.node}. */
public final class MurmurationAdapter implements PeerAdapter {
    /** The offset of Artery among a node's ports. */
    public static final int ARTERY = 2;

    /** About the size of a log entry with a command of 64 bytes. */
    private static final int ENTRY_BYTES = 160;

    public MurmurationAdapter() {}

    @Override
    public String settings() {
        return "default settings apart from " + System.getenv().getOrDefault("MURMURATION_JVM", "-Xmx1g");
    }

    @Override
    public List<String> command(int node, Ports ports, Path directory) {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("benchmarks.node"),
                String.valueOf(node),
                String.valueOf(ports.base()),
                directory.toString()));
        Snapshots.commands()
                .ifPresent(count ->
                        command.add("-Dmurmuration.snapshot-every-bytes=" + Math.max(1_024, count * ENTRY_BYTES)));
        return command;
    }

    @Override
    public OptionalInt peerPort() {
        return OptionalInt.of(ARTERY);
    }

    @Override
    public PeerClient client(Ports ports) {
        return new TcpClient(ports);
    }
}
