package io.murmuration.benchmarks.peers;

/**
 * The loopback ports of one cluster. Each node owns 20 consecutive ports.
 *
 * @param base the first port of node 0
 */
public record Ports(int base) {
    public static final int NODES = 3;
    public static final String HOST = "127.0.0.1";
    private static final int PER_NODE = 20;

    public int of(int node, int offset) {
        return base + PER_NODE * node + offset;
    }

    public String address(int node, int offset) {
        return HOST + ":" + of(node, offset);
    }
}
