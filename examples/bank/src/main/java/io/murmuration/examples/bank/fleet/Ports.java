package io.murmuration.examples.bank.fleet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks that ports are free before any node starts. */
public final class Ports {
    private Ports() {}

    /**
     * Fails if a port is invalid, taken or used twice.
     *
     * @param nodes the nodes that are about to start
     * @throws FleetException with the port, its purpose, and the option that changes it
     */
    public static void requireFree(List<NodeSpec> nodes) {
        Set<Integer> seen = new HashSet<>();
        for (NodeSpec node : nodes) {
            require(node, node.httpPort(), "HTTP", "--http-port", seen);
            require(node, node.remotingPort(), "remoting", "--remoting-port", seen);
            require(node, node.managementPort(), "management", "--management-port", seen);
        }
    }

    private static void require(NodeSpec node, int port, String what, String option, Set<Integer> seen) {
        if (port < 1 || port > 65_535) {
            throw new FleetException("Port " + port + " (" + what + " of " + node.id() + ") is out of range; change it"
                    + " with " + option + ".");
        }
        if (!seen.add(port)) {
            throw new FleetException("Port " + port + " (" + what + " of " + node.id() + ") is used twice; change it"
                    + " with " + option + ".");
        }
        if (!isFree(node.host(), port)) {
            throw new FleetException("Port " + port + " (" + what + " of " + node.id() + ") on " + node.host()
                    + " is taken; stop the process that uses it, or change it with " + option + ".");
        }
    }

    /**
     * Whether a port can be bound right now.
     *
     * @param host the interface
     * @param port the port
     * @return true if it is free
     */
    public static boolean isFree(String host, int port) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(host, port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
