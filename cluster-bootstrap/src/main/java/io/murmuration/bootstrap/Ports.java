package io.murmuration.bootstrap;

import com.typesafe.config.Config;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/**
 * Checks that the node's ports are free before anything starts, because Pekko's own failure comes late and fills
 * several pages of logs. A port that is taken after this check still fails the start.
 */
final class Ports {
    private Ports() {}

    /** Throws if the remoting port or the Pekko Management port cannot be bound. */
    static void requireFree(Config config, boolean management) {
        Config artery = config.getConfig("pekko.remote.artery");
        requireFree(
                first(artery.getString("bind.hostname"), artery.getString("canonical.hostname")),
                port(artery, "bind.port", "canonical.port"),
                "murmuration.addresses (or pekko.remote.artery.canonical.port)",
                "pekko.remote.artery.bind.hostname");
        if (management) {
            Config http = config.getConfig("pekko.management.http");
            requireFree(
                    first(http.getString("bind-hostname"), http.getString("hostname")),
                    port(http, "bind-port", "port"),
                    "pekko.management.http.port, or set murmuration.bootstrap.management = off",
                    "pekko.management.http.bind-hostname");
        }
    }

    private static void requireFree(String host, int port, String key, String bindKey) {
        // Port 0 means any free port, and a host in angle brackets makes Pekko look up this machine's address.
        if (port == 0 || host.startsWith("<")) {
            return;
        }
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getByName(host), port));
        } catch (IOException taken) {
            throw new NodeStartException(
                    "The node cannot listen on " + host + ":" + port + " (" + taken.getMessage()
                            + "); stop the process that uses it, or change " + key
                            + "; if other nodes reach this machine at an address that is not local to it, as with"
                            + " NAT, set a local address in " + bindKey + ".",
                    taken);
        }
    }

    private static String first(String bind, String canonical) {
        return bind.isEmpty() ? canonical : bind;
    }

    private static int port(Config config, String bind, String canonical) {
        String key = config.getString(bind).isEmpty() ? canonical : bind;
        int port = config.getInt(key);
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException(key + " is " + port + "; a port must be between 0 and 65535.");
        }
        return port;
    }
}
