package io.murmuration.benchmarks;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.benchmarks.measure.Recorder;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the counter's node processes and an optional client process. */
public final class CounterCluster implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(2);
    private static final String CLIENT = "client";

    private final JvmCluster cluster;
    private final Setup setup;
    private final List<JvmNode> nodes = new ArrayList<>();
    private final @Nullable JvmNode client;

    /** The process that generates the load. */
    enum From {
        /** A process without a replica. */
        CLIENT,
        /** The leader. */
        LEADER,
        /** One follower. */
        FOLLOWER,
        /** All nodes, in equal shares. */
        ALL;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The configuration of a cluster.
     *
     * @param nodes the cluster size
     * @param groups the number of groups on each node
     * @param client whether to start a process without a replica
     * @param folder a directory on the disk to measure
     * @param jvm JVM options
     * @param settings settings for the nodes and the client
     */
    public record Setup(
            int nodes, int groups, boolean client, Path folder, List<String> jvm, Map<String, String> settings) {}

    public CounterCluster(Setup setup) {
        this(setup, CounterNode.class);
    }

    /** Creates a cluster whose nodes run another program. */
    public CounterCluster(Setup setup, Class<?> main) {
        this(setup, setup.nodes(), main, CounterClient.class);
    }

    /** Creates a cluster in which only the first {@code members} nodes are initial members. */
    public CounterCluster(Setup setup, int members, Class<?> main, Class<?> clientMain) {
        cluster = JvmCluster.createIn(setup.folder());
        cluster.options(setup.jvm().toArray(String[]::new));
        this.setup = setup;
        List<Integer> ports = FreePorts.take(setup.nodes() + 1);
        List<String> names = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (int i = 1; i <= setup.nodes(); i++) {
            names.add("n" + i);
            addresses.add("n" + i + "=127.0.0.1:" + ports.get(i));
        }
        for (String name : names) {
            nodes.add(cluster.node(name, main, options(name, names.subList(0, members), addresses, setup)));
        }
        if (setup.client()) {
            addresses.add(CLIENT + "=127.0.0.1:" + ports.get(0));
            client = cluster.node(CLIENT, clientMain, options(CLIENT, names.subList(0, members), addresses, setup));
        } else {
            client = null;
        }
    }

    private String[] options(String name, List<String> members, List<String> addresses, Setup setup) {
        List<String> options = new ArrayList<>(List.of(
                "--node",
                name,
                "--members",
                String.join(",", members),
                "--addresses",
                String.join(",", addresses),
                "--data-dir",
                cluster.folder(name).toString(),
                "-Dmurmuration.bootstrap.storage=" + (name.equals(CLIENT) ? "off" : "on"),
                "-Dmurmuration.bootstrap.management=off",
                "-D" + CounterLoad.GROUPS + "=" + setup.groups()));
        setup.settings().forEach((key, value) -> options.add("-D" + key + "=" + value));
        return options.toArray(String[]::new);
    }

    /** Starts all processes and runs the body. A failure includes their output. */
    public void run(JvmCluster.Body body) throws Exception {
        cluster.run(() -> {
            cluster.startAll(START);
            body.run();
        });
    }

    /** Returns the names of all processes, in the order of {@link #processes}. */
    List<String> names() {
        return cluster.nodes().stream().map(JvmNode::name).toList();
    }

    /** Returns the cluster's processes, followed by this one. */
    public Stream<ProcessHandle> processes() {
        return Stream.concat(cluster.nodes().stream().map(JvmNode::handle), Stream.of(ProcessHandle.current()));
    }

    Setup setup() {
        return setup;
    }

    /** Returns the processes that generate a load. The client has no replica, so a follower makes its local reads. */
    List<JvmNode> asking(From from, Operation operation, String leader) {
        return switch (from) {
            case CLIENT -> operation.local() ? asking(From.FOLLOWER, operation, leader) : List.of(client());
            case LEADER -> List.of(node(leader));
            case FOLLOWER ->
                nodes.stream()
                        .filter(node -> !node.name().equals(leader))
                        .limit(1)
                        .toList();
            case ALL -> nodes();
        };
    }

    public JvmNode node(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the client process, which the setup must include. */
    public JvmNode client() {
        return Objects.requireNonNull(client, "This cluster has no client process.");
    }

    /** All nodes, without the client. */
    public List<JvmNode> nodes() {
        return List.copyOf(nodes);
    }

    /**
     * Splits a load among processes: {@code perSecond} requests per second or, if that is 0, a closed loop with
     * {@code open} requests in flight.
     */
    public static Recorder.Measured load(
            List<JvmNode> processes, Operation operation, int open, int payload, Duration time, long perSecond)
            throws Exception {
        int count = processes.size();
        List<CompletableFuture<String>> loads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            // The shares add up to the total even if it does not divide evenly.
            int share = perSecond == 0 ? (open + i) / count : 0;
            loads.add(processes
                    .get(i)
                    .ask(CounterLoad.request(operation, share, payload, time, (perSecond + i) / count)));
        }
        Recorder.Measured all = measured(loads.get(0), time);
        for (CompletableFuture<String> load : loads.subList(1, count)) {
            all = all.and(measured(load, time));
        }
        return all;
    }

    /** Waits for the result of a load of the given duration. */
    public static Recorder.Measured measured(CompletableFuture<String> load, Duration time) throws Exception {
        String answer = load.get(time.toSeconds() + 60, TimeUnit.SECONDS);
        if (answer.startsWith("!")) {
            throw new IllegalStateException("The load generator failed: " + answer);
        }
        return new ObjectMapper().readValue(answer, Recorder.Measured.class);
    }

    /** Waits until all nodes report the same leader, and returns its name. */
    public String leader() throws Exception {
        long end = System.nanoTime() + START.toNanos();
        while (System.nanoTime() < end) {
            List<String> named = new ArrayList<>();
            for (JvmNode node : nodes) {
                named.add(node.ask(CounterNode.LEADER).get(START.toSeconds(), TimeUnit.SECONDS));
            }
            if (named.stream().distinct().count() == 1 && names().contains(named.get(0))) {
                return named.get(0);
            }
            TimeUnit.MILLISECONDS.sleep(200);
        }
        throw new IllegalStateException("The nodes did not agree on a leader within " + START.toSeconds() + " s.");
    }

    @Override
    public void close() {
        cluster.close();
    }
}
