package io.murmuration.rocksdb;

import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes in this JVM, with so little memory and log that a few thousand entities need many snapshots. */
final class LocalCluster implements AutoCloseable {
    private final Path folder;
    private final List<Integer> ports;
    private final Map<Integer, MurmurationNode> nodes = new HashMap<>();

    LocalCluster(Path folder, int size) {
        this.folder = folder;
        this.ports = FreePorts.take(size);
    }

    /** Starts node {@code n}, which counts from 1. */
    MurmurationNode start(int n, String storage, String... more) {
        List<String> options = new ArrayList<>(List.of(
                "--node",
                "n" + n,
                "--members",
                IntStream.rangeClosed(1, ports.size()).mapToObj(at -> "n" + at).collect(Collectors.joining(",")),
                "--data-dir",
                dataDirectory(n).toString(),
                "-Dmurmuration.bootstrap.management=off",
                "-Dmurmuration.tail-bytes-max=0",
                // With Pekko's defaults, joining and leaving the cluster take seconds.
                "-Dpekko.cluster.periodic-tasks-initial-delay=100ms",
                "-Dpekko.cluster.gossip-interval=200ms",
                "-Dpekko.cluster.leader-actions-interval=100ms",
                "-Dpekko.remote.artery.advanced.shutdown-flush-timeout=50ms",
                "-Dmurmuration.entities.memory-max=2MiB",
                "-Dmurmuration.entities.storage=" + storage));
        for (int each = 1; each <= ports.size(); each++) {
            options.add("-Dmurmuration.addresses.n" + each + "=127.0.0.1:" + ports.get(each - 1));
        }
        options.addAll(List.of(more));
        MurmurationNode node = MurmurationNode.start(NodeConfig.load(options.toArray(String[]::new)));
        nodes.put(n, node);
        return node;
    }

    MurmurationNode node(int n) {
        return nodes.get(n);
    }

    void stop(int n) {
        nodes.remove(n).close();
    }

    Path dataDirectory(int n) {
        return folder.resolve("n" + n);
    }

    /** The entries of a group's table directory whose name has a suffix. */
    List<Path> tableEntries(int n, String group, String suffix) {
        return entries(dataDirectory(n).resolve("tables").resolve(group), suffix);
    }

    static List<Path> entries(Path directory, String suffix) {
        try (Stream<Path> entries = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            return entries.filter(entry -> entry.toString().endsWith(suffix)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        nodes.values().stream()
                .map(MurmurationNode::stop)
                .toList()
                .forEach(stop -> stop.toCompletableFuture().join());
    }
}
