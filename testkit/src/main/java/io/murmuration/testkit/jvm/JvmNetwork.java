package io.murmuration.testkit.jvm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Partitions and delays the TCP connections between child JVMs, without root and without a change to their code or
 * configuration. A Java agent in each child sends its connections to other children through a relay, which is one
 * thread in the JVM that starts them. Connections from or to any other process are not affected.
 *
 * <p>A fault holds when its method returns, adds to the earlier ones, and survives restarts. A partition is silent: no
 * data, end of stream, reset or refusal crosses it, and connection attempts hang. Healing delivers what was held, in
 * order. A method throws {@link IllegalArgumentException} and changes nothing if it is given an unknown node.
 * Thread-safe.
 */
public final class JvmNetwork {
    private static final Duration DELAY_MAX = Duration.ofHours(1);

    private final Path directory;
    private final NetworkRulesFile rules;

    private JvmNetwork(Path directory) {
        this.directory = directory;
        this.rules = new NetworkRulesFile(directory);
    }

    /**
     * Opens the network whose state is in a directory, for children that no {@link JvmCluster} starts. Any process may
     * open it and change the faults. They stay in the directory, so call {@link #heal()} before you reuse one.
     *
     * @param directory a directory for this purpose only, which is created if it does not exist
     * @return the network
     */
    public static JvmNetwork in(Path directory) {
        try {
            return new JvmNetwork(Files.createDirectories(directory).toRealPath());
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create the network's directory " + directory + ".", e);
        }
    }

    /**
     * Adds a node unless it is known, and returns the options for its JVM. <b>The calling JVM relays that node's
     * connections, so it must outlive the node.</b> The relay is a daemon thread, and ends when the directory is
     * deleted.
     *
     * @param node the node's name
     * @return the options, to be placed before the main class
     * @throws IllegalStateException if the directory's path contains {@code =}, which {@code -javaagent} cannot take
     */
    public List<String> jvmOptions(String node) {
        if (directory.toString().contains("=")) {
            throw new IllegalStateException("The network's directory " + directory
                    + " contains \"=\", which ends the path of a Java agent. Choose another directory.");
        }
        add(node);
        try {
            int relayPort = Relay.of(directory).port();
            int id = rules.read().id(node);
            return List.of("-javaagent:" + AgentJar.in(directory) + "=" + id + "," + relayPort + "," + directory);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot set up the network in " + directory + ".", e);
        }
    }

    /**
     * Cuts a node off from all others, in both directions, including nodes that are added later.
     *
     * @param node the node's name
     */
    public void isolate(String node) {
        rules.change(current -> current.isolate(node));
    }

    /**
     * Cuts some nodes off from the rest, in both directions. Nodes that are added later belong to the rest.
     *
     * @param side the names of the nodes on one side; at least one
     */
    public void partition(Collection<String> side) {
        if (side.isEmpty()) {
            throw new IllegalArgumentException("The side of a partition is empty; name at least one node.");
        }
        rules.change(current -> current.partition(side));
    }

    /**
     * Holds everything that one node sends to another, whichever of them opened the connection. The other direction
     * keeps working.
     *
     * @param from the sender
     * @param to the receiver, which must be another node
     */
    public void block(String from, String to) {
        rules.change(current -> current.block(from, to));
    }

    /**
     * Sets the latency of one direction, replacing its previous delay.
     *
     * @param from the sender
     * @param to the receiver, which must be another node
     * @param delay from zero to one hour
     */
    public void delay(String from, String to, Duration delay) {
        long nanos = nanos(delay);
        rules.change(current -> current.delay(from, to, nanos));
    }

    /**
     * Sets the latency of each direction between all nodes, including those added later. A round trip takes twice this.
     *
     * @param delay from zero to one hour
     */
    public void delay(Duration delay) {
        long nanos = nanos(delay);
        rules.change(current -> current.delay(nanos));
    }

    /**
     * Limits the bandwidth of one direction, replacing its previous limit. All connections share it.
     *
     * @param from the sender
     * @param to the receiver, which must be another node
     * @param bytesPerSecond at least 1
     */
    public void throttle(String from, String to, long bytesPerSecond) {
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException(
                    "The bandwidth is " + bytesPerSecond + " bytes per second; use at least 1, or call block.");
        }
        rules.change(current -> current.throttle(from, to, bytesPerSecond));
    }

    /**
     * Removes all faults from and to a node. Other nodes that were {@linkplain #isolate isolated} stay so.
     *
     * @param node the node's name
     */
    public void heal(String node) {
        rules.change(current -> current.heal(node));
    }

    /** Removes all faults. Exempt ports stay exempt. */
    public void heal() {
        rules.change(NetworkRules::heal);
    }

    /**
     * Exempts the connections to a port from all faults, in both directions and for good.
     *
     * @param port a port on which a node listens or will listen
     */
    public void exempt(int port) {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("Cannot exempt port " + port + "; use a port from 1 to 65535.");
        }
        rules.change(current -> current.exempt(port));
    }

    /**
     * Returns whether an isolation, a partition or a block holds what one node sends to another.
     *
     * @param from the sender
     * @param to the receiver
     * @return false if the data passes, even with a delay
     */
    public boolean isBlocked(String from, String to) {
        NetworkRules current = rules.read();
        return current.isBlocked(current.id(from), current.id(to));
    }

    void add(String node) {
        rules.change(current -> current.add(node));
    }

    /** Ends this JVM's relay and its connections. */
    void close() {
        Relay.stop(directory);
    }

    private static long nanos(Duration delay) {
        if (delay.isNegative() || delay.compareTo(DELAY_MAX) > 0) {
            throw new IllegalArgumentException("The delay is " + delay + "; use a delay from zero to one hour.");
        }
        return delay.toNanos();
    }
}
