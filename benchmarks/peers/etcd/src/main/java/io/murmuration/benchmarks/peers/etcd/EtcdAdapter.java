package io.murmuration.benchmarks.peers.etcd;

import io.murmuration.benchmarks.peers.PeerAdapter;
import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.Ports;
import io.murmuration.benchmarks.peers.Snapshots;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs the {@code etcd} server that is on the PATH, with its default settings. */
public final class EtcdAdapter implements PeerAdapter {
    public EtcdAdapter() {}

    @Override
    public String settings() {
        return "defaults (heartbeat 100 ms, election timeout 1000 ms, WAL fdatasync);"
                + " asynchronous put and linearizable get through jetcd, sent to the leader";
    }

    @Override
    public List<String> command(int node, Ports ports, Path directory) {
        String cluster = IntStream.range(0, Ports.NODES)
                .mapToObj(each -> "n" + each + "=" + peerUrl(ports, each))
                .collect(Collectors.joining(","));
        return List.of(
                "etcd",
                "--name=n" + node,
                "--data-dir=" + directory.resolve("data"),
                "--snapshot-count=" + Snapshots.commands().orElse(100_000),
                "--logger=zap",
                "--log-level=error",
                "--listen-peer-urls=http://" + ports.address(node, 0),
                "--initial-advertise-peer-urls=" + peerUrl(ports, node),
                "--listen-client-urls=" + clientUrl(ports, node),
                "--advertise-client-urls=" + clientUrl(ports, node),
                "--initial-cluster=" + cluster,
                "--initial-cluster-state=new");
    }

    @Override
    public OptionalInt peerPort() {
        return OptionalInt.of(0);
    }

    @Override
    public PeerClient client(Ports ports) {
        return new EtcdClient(ports);
    }

    private static String peerUrl(Ports ports, int node) {
        return "http://" + Ports.HOST + ":" + ports.advertised(node, 0);
    }

    static String clientUrl(Ports ports, int node) {
        return "http://" + ports.address(node, 1);
    }
}
