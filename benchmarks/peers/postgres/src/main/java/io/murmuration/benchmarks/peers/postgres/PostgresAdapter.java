package io.murmuration.benchmarks.peers.postgres;

import io.murmuration.benchmarks.peers.PeerAdapter;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.UUID;

/** Runs a PostgreSQL primary and two standbys through the script in the system property {@code benchmarks.node}. */
public final class PostgresAdapter implements PeerAdapter {
    private static final int CONNECTIONS = Integer.parseInt(System.getenv().getOrDefault("POSTGRES_CONNECTIONS", "16"));

    private final String password = UUID.randomUUID().toString();

    public PostgresAdapter() {}

    @Override
    public String settings() {
        return "fsync and synchronous_commit on, with any one of two standbys; shared_buffers 1 GB;"
                + " max_wal_size 4 GB; one prepared statement per request, on " + CONNECTIONS + " connections";
    }

    @Override
    public List<String> command(int node, Ports ports, Path directory) {
        try {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            Files.writeString(directory.resolve("password"), password);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.of(
                System.getProperty("benchmarks.node"),
                String.valueOf(ports.of(node, 0)),
                String.valueOf(ports.of(0, 0)),
                directory.toString());
    }

    @Override
    public boolean forks() {
        return true;
    }

    @Override
    public PeerClient client(Ports ports) {
        return new PostgresClient("jdbc:postgresql://" + ports.address(0, 0) + "/postgres", password, CONNECTIONS);
    }
}
