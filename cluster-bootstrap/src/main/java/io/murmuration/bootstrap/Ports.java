package io.murmuration.bootstrap;

import com.typesafe.config.Config;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Checks that the node's ports are free before anything starts, because Pekko's own failure comes late and fills
 * several pages of logs. A port that is taken after this check still fails the start.
 */
final class Ports {
    private static final long RETRY_NANOS = 2_000_000;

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
        try {
            probe(InetAddress.getByName(host), port);
        } catch (IOException taken) {
            throw new NodeStartException(
                    "The node cannot listen on " + host + ":" + port + " (" + taken.getMessage()
                            + "); stop the process that uses it, or change " + key
                            + "; if other nodes reach this machine at an address that is not local to it, as with"
                            + " NAT, set a local address in " + bindKey + ".",
                    taken);
        }
    }

    /**
     * Waits until the fixed ports of a node that has terminated are free, or the time is up. A closed channel keeps its
     * port until its selector's thread runs again.
     */
    static void awaitFree(Config config, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        Config artery = config.getConfig("pekko.remote.artery");
        String host = first(artery.getString("bind.hostname"), artery.getString("canonical.hostname"));
        awaitFree(host, port(artery, "bind.port", "canonical.port"), end);
        if (config.getBoolean("murmuration.links.enabled")) {
            awaitFree(host, port(config.getConfig("murmuration.links"), "bind-port", "port"), end);
        }
        if (config.getBoolean("murmuration.bootstrap.management")) {
            Config http = config.getConfig("pekko.management.http");
            awaitFree(
                    first(http.getString("bind-hostname"), http.getString("hostname")),
                    port(http, "bind-port", "port"),
                    end);
        }
    }

    private static void awaitFree(String host, int port, long endNanos) {
        while (port != 0 && System.nanoTime() - endNanos < 0) {
            try {
                probe(host.startsWith("<") ? InetAddress.getLocalHost() : InetAddress.getByName(host), port);
                return;
            } catch (IOException taken) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private static void probe(InetAddress host, int port) throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(host, port));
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
