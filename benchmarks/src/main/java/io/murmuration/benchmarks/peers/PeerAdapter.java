package io.murmuration.benchmarks.peers;

import java.nio.file.Path;
import java.util.List;

/** Starts the nodes of one system and connects to them. {@link PeerDriver} creates it by its public constructor. */
public interface PeerAdapter {
    /** Describes the configuration for the report, on one line. */
    String settings();

    /** Returns the command line of a node, which keeps its data in the given empty directory. */
    List<String> command(int node, Ports ports, Path directory);

    /** Creates the client. The nodes may still be starting. */
    PeerClient client(Ports ports);

    /** Deletes what the nodes left outside their directories. Called after they have exited. */
    default void cleanUp(Ports ports) {}
}
