package io.murmuration.benchmarks.peers;

/**
 * The loopback ports of one cluster. Each node owns 20 consecutive ports.
 *
 * @param base the first port of node 0
 */
public record Ports(int base) {
    public static final int NODES = 3;
    public static final String HOST = "127.0.0.1";

    /** Whether the nodes reach each other through a {@link DelayRelay}. They inherit the variable from the driver. */
    public static final boolean RELAYED = System.getenv("BENCHMARK_RELAYS") != null;

    private static final int PER_NODE = 20;
    private static final int RELAY_OFFSET = 10;

    public int of(int node, int offset) {
        return base + PER_NODE * node + offset;
    }

    /** The port at which the other nodes reach that one. */
    public int advertised(int node, int offset) {
        return of(node, offset) + (RELAYED ? RELAY_OFFSET : 0);
    }

    public String address(int node, int offset) {
        return HOST + ":" + of(node, offset);
    }
}
