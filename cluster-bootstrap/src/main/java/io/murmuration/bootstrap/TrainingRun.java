package io.murmuration.bootstrap;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Loads the classes for a {@link ClassArchive}, by running two nodes in the working directory. */
final class TrainingRun {
    private static final String HOST = "127.0.0.1";
    private static final int NODES = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    record Count(long value) {}

    record Add(String key) implements Command<Long> {}

    record Get(String key) implements Query<Count> {}

    private TrainingRun() {}

    /** It always exits, because the JVM writes the archive then, and the nodes' threads would outlive a failure. */
    @SuppressWarnings("CatchAndPrintStackTrace") // the class path may have no logging backend
    public static void main(String[] unused) {
        int exitCode = 1;
        try {
            run();
            exitCode = 0;
        } catch (IOException | RuntimeException failure) {
            failure.printStackTrace();
        } finally {
            Runtime.getRuntime().exit(exitCode);
        }
    }

    private static void run() throws IOException {
        StateMachine<Entities<Count>> machine = Entities.startingFrom(new Count(0), Add.class, Add::key)
                .on(Add.class, (count, add, meta) -> Applied.of(new Count(count.value() + 1), count.value()))
                .answering(Get.class, Get::key, (count, get) -> count)
                .build(Get.class);
        List<Integer> ports = freePorts(2 * NODES);
        List<MurmurationNode> nodes = new ArrayList<>();
        List<GroupClient> clients = new ArrayList<>();
        for (int n = 0; n < NODES; n++) {
            MurmurationNode node = start(n, ports);
            nodes.add(node);
            clients.add(node.start(Group.of("group", machine)));
            clients.add(node.start(ShardedGroup.of("service", machine, new ShardSettings(1, NODES))));
        }
        for (GroupClient client : clients) {
            client.ready().toCompletableFuture().join();
            client.ask(new Add("a"), TIMEOUT).toCompletableFuture().join();
            client.ask("key", new Add("a"), TIMEOUT).toCompletableFuture().join();
            client.query(new Get("a"), TIMEOUT).toCompletableFuture().join();
        }
        for (String path : List.of("/alive", "/metrics")) {
            URI uri = URI.create("http://" + HOST + ":" + ports.get(NODES) + path);
            try (InputStream body = uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
                body.readAllBytes();
            }
        }
        nodes.stream().map(node -> node.stop().toCompletableFuture()).toList().forEach(stopped -> stopped.join());
    }

    private static MurmurationNode start(int n, List<Integer> ports) {
        return MurmurationNode.start(NodeConfig.load(
                "--node",
                "n" + n,
                "--members",
                "n0,n1",
                "--addresses",
                "n0=" + HOST + ":" + ports.get(0) + ",n1=" + HOST + ":" + ports.get(1),
                "--data-dir",
                "n" + n,
                "-Dpekko.management.http.port=" + ports.get(NODES + n)));
    }

    private static List<Integer> freePorts(int count) throws IOException {
        if (count == 0) {
            return new ArrayList<>();
        }
        try (ServerSocket held = new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            List<Integer> ports = freePorts(count - 1);
            ports.add(held.getLocalPort());
            return ports;
        }
    }
}
