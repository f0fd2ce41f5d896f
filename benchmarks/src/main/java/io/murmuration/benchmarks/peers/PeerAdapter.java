package io.murmuration.benchmarks.peers;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;

/** Starts the nodes of one system and connects to them. {@link PeerDriver} creates it by its public constructor. */
public interface PeerAdapter {
    /** Describes the configuration for the report, on one line. */
    String settings();

    /** Returns the command line of a node, which keeps its data in the given directory. */
    List<String> command(int node, Ports ports, Path directory);

    /** The offset of the port for other nodes, if the adapter can {@linkplain Ports#advertised advertise} another. */
    default OptionalInt peerPort() {
        return OptionalInt.empty();
    }

    /** Creates the client. The nodes may still be starting. */
    PeerClient client(Ports ports);

    /** Deletes what the nodes left outside their directories. Called after they have exited. */
    default void cleanUp(Ports ports) {}

    /** Whether a node does its work in child processes. */
    default boolean forks() {
        return false;
    }
}
