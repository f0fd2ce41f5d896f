package io.murmuration.bootstrap.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Group;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.bootstrap.PortForwarder;
import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Up to three nodes in the test's JVM. Others reach the remoting port of the third through {@link #forward}. */
final class ConsoleNodes implements AutoCloseable {
    /** With all kinds of character that a name may have. */
    static final List<String> NAMES = List.of("-N_1", "n2", "n3");

    /** Named like a route. */
    static final String GROUP = "views";

    record Add(long amount) implements Command<Long> {}

    private final Path root;
    private final boolean secured;
    private final List<Integer> ports = FreePorts.take(7);
    private final TestAuthority authority = new TestAuthority("ca");
    private final Map<Integer, MurmurationNode> running = new HashMap<>();
    private final HttpClient client;

    /** {@code secured} nodes use TLS, discovery and a base path; the others plaintext and static addresses. */
    ConsoleNodes(Path root, boolean secured) {
        this.root = root;
        this.secured = secured;
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(authority.issue(root, "admin").sslContext())
                .build();
    }

    static Group<Long> counter(String name, Runnable inFold) {
        return Group.of(
                name,
                StateMachine.startingFrom(0L)
                        .on(Add.class, (sum, add, meta) -> {
                            inFold.run();
                            return Applied.of(sum + add.amount(), sum);
                        })
                        .covering(Add.class));
    }

    MurmurationNode start(int node, String... more) {
        List<String> options = new ArrayList<>(List.of(
                "--node",
                NAMES.get(node),
                "--members",
                String.join(",", NAMES),
                "--data-dir",
                root.resolve("data" + node).toString(),
                "--bind",
                "127.0.0.1:" + ports.get(node == 2 ? 6 : node),
                "-Dpekko.remote.artery.advanced.shutdown-flush-timeout=50ms",
                "-Dpekko.coordinated-shutdown.phases.cluster-exiting.timeout=100ms",
                "-Dpekko.management.http.port=" + ports.get(3 + node)));
        if (secured) {
            options.addAll(authority.issue(root, "node" + node).options());
            options.addAll(List.of(
                    "--advertise",
                    "127.0.0.1:" + ports.get(node),
                    "--contact-points",
                    "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
                            .formatted(ports.subList(3, 6).toArray()),
                    "-Dpekko.management.cluster.bootstrap.contact-point-discovery.stable-margin=500ms",
                    "-Dpekko.management.http.base-path=ops"));
        } else {
            options.add("--addresses");
            options.add("-N_1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d"
                    .formatted(ports.subList(0, 3).toArray()));
        }
        options.addAll(List.of(more));
        MurmurationNode started = MurmurationNode.start(NodeConfig.load(options.toArray(String[]::new)));
        running.put(node, started);
        return started;
    }

    PortForwarder forward() throws IOException {
        return new PortForwarder(ports.get(2), ports.get(6));
    }

    void stop(int node) {
        running.remove(node).close();
    }

    String url(int node) {
        return (secured ? "https" : "http") + "://127.0.0.1:" + ports.get(3 + node) + (secured ? "/ops" : "")
                + "/murmuration/";
    }

    HttpResponse<String> send(String method, String url) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    JsonNode json(int node, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = send("GET", url(node) + path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }

    @Override
    public void close() {
        running.values().stream()
                .map(node -> node.stop().toCompletableFuture())
                .toList()
                .forEach(CompletableFuture::join);
    }
}
