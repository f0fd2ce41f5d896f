package io.murmuration.examples.bank.fleet;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/**
 * A node's name and ports.
 *
 * @param id its name
 * @param host the interface
 * @param httpPort the port of the bank's HTTP API
 * @param remotingPort the port for traffic between nodes
 * @param managementPort the port for health checks and the admin API
 */
public record NodeSpec(String id, String host, int httpPort, int remotingPort, int managementPort) {
    /** The default HTTP port of the first node. */
    public static final int HTTP_PORT = 8081;

    /** The default remoting port of the first node. */
    public static final int REMOTING_PORT = 25521;

    /** The default management port of the first node. */
    public static final int MANAGEMENT_PORT = 7626;

    /**
     * Creates nodes {@code n1}, {@code n2} and so on, on consecutive ports.
     *
     * @param count the number of nodes
     * @param host the interface
     * @param http the first HTTP port
     * @param remoting the first remoting port
     * @param management the first management port
     * @return the nodes
     */
    public static List<NodeSpec> list(int count, String host, int http, int remoting, int management) {
        List<NodeSpec> nodes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            nodes.add(new NodeSpec("n" + (i + 1), host, http + i, remoting + i, management + i));
        }
        return nodes;
    }

    /**
     * Returns the base URL of the node's HTTP API.
     *
     * @return the URL
     */
    public URI url() {
        return URI.create("http://" + host + ":" + httpPort);
    }

    /**
     * Returns the node's remoting address.
     *
     * @return host and port
     */
    public String address() {
        return host + ":" + remotingPort;
    }
}
