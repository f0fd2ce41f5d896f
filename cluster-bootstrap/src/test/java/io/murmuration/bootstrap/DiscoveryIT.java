package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes in child JVMs that know no address but their own. */
@Tag("slow")
final class DiscoveryIT {
    /** Shortens Pekko's waits, which would otherwise take up most of the test. */
    static final List<String> QUICK = List.of(
            "-Dpekko.management.cluster.bootstrap.contact-point-discovery.stable-margin=500ms",
            "-Dpekko.management.cluster.bootstrap.contact-point-discovery.interval=300ms",
            "-Dpekko.management.cluster.bootstrap.contact-point.probe-interval=300ms",
            "-Dpekko.cluster.gossip-interval=200ms",
            "-Dpekko.cluster.leader-actions-interval=200ms",
            "-Dpekko.cluster.retry-unsuccessful-join-after=1s",
            "-Dpekko.cluster.failure-detector.acceptable-heartbeat-pause=1s");

    private static final Duration LONG = TallyNodes.LONG;

    private final JvmCluster cluster = JvmCluster.create();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** All nodes use the same ports, each on a loopback address of its own, like pods. */
    @Test
    void dnsFindsNodesThatReturnAtNewAddresses() throws Exception {
        List<Integer> ports = FreePorts.take(2);
        try (Dnsmasq dns = new Dnsmasq(directory)) {
            List<String> options = new ArrayList<>(dns.options());
            options.addAll(List.of("--discovery", "dns", "--discovery-service", "tally.test"));
            options.add("-Dpekko.remote.artery.canonical.port=" + ports.get(0));
            options.add("-Dpekko.management.http.port=" + ports.get(1));
            JvmNode n1 = at("127.0.0.2", node("n1", NodeMain.class, options));
            JvmNode n2 = at("127.0.0.3", node("n2", NodeMain.class, options));
            JvmNode n3 = at("127.0.0.4", node("n3", NodeMain.class, options));
            dns.serve(records(2, 3, 4));
            cluster.run(() -> {
                cluster.startAll(LONG);
                assertThat(TallyNodes.answer(n1, "add a 90s")).isEqualTo("done 1");
                awaitPekkoCluster(n1, n2, n3);

                n3.kill();
                dns.serve(records(2, 3, 5));
                at("127.0.0.5", n3).start();
                assertThat(TallyNodes.answer(n3, "add a 90s")).isEqualTo("done 2");
                awaitPekkoCluster(n1, n2, n3);

                // The lowest address stays away, though DNS lists it. The quorum needs both nodes that have moved.
                n1.kill();
                n2.terminate();
                TallyNodes.awaitTerminated(n2);
                at("127.0.0.6", n2).start();
                dns.serve(records(2, 5, 6));
                assertThat(TallyNodes.answer(n2, "add a 90s")).isEqualTo("done 3");

                // The dead member keeps n3 from being readmitted. Once n2 restarts too, n3 must form a new cluster.
                for (JvmNode node : List.of(n3, n2)) {
                    node.kill();
                    node.start();
                    assertThat(TallyNodes.answer(node, "add " + node.name() + " 90s"))
                            .isEqualTo("done 1");
                }
                awaitPekkoCluster(n3, n2);
                assertThat(TallyNodes.awaitEqual(List.of(n2, n3))).containsEntry("a", 3L);
            });
        }
    }

    @Test
    void contactPointsWithTlsFindAMajorityAfterAFullRestartAtNewAddresses() throws Exception {
        List<Integer> ports = FreePorts.take(10);
        TestAuthority authority = new TestAuthority("tally");
        List<JvmNode> nodes = new ArrayList<>();
        for (String name : List.of("n1", "n2", "n3", "web")) {
            boolean client = name.equals("web");
            List<String> options =
                    new ArrayList<>(authority.issue(directory, name).options());
            options.add("--contact-points");
            options.add(ports.subList(0, 3).stream()
                    .map(port -> "localhost:" + port)
                    .collect(Collectors.joining(",")));
            options.add("-Dpekko.management.http.port=" + ports.get(nodes.size()));
            options.add("-Dmurmuration.bootstrap.storage=" + !client);
            JvmNode node = node(name, client ? ClientMain.class : NodeMain.class, options);
            nodes.add(at("127.0.0.1:" + ports.get(4 + nodes.size()), node));
        }
        JvmNode n2 = nodes.get(1);
        JvmNode n3 = nodes.get(2);
        JvmNode web = nodes.get(3);
        cluster.run(() -> {
            cluster.startAll(LONG);
            assertThat(TallyNodes.answer(web, "add a 90s")).isEqualTo("done 1");
            awaitPekkoCluster(nodes.get(0), n2, n3, web);

            nodes.subList(0, 3).forEach(JvmNode::kill);
            at("127.0.0.1:" + ports.get(8), n2).begin();
            at("127.0.0.1:" + ports.get(9), n3).start();
            n2.awaitReady(LONG);

            // The client is left in the old Pekko cluster, in which every address is wrong.
            assertThat(TallyNodes.answer(web, "add a 90s")).isEqualTo("done 2");
            awaitPekkoCluster(n2, n3);
        });
    }

    /** The API server is a mock. The nodes read its address from variables that Kubernetes does not define. */
    @Test
    void theKubernetesApiListsThePodsToProbe() throws Exception {
        List<Integer> ports = FreePorts.take(2);
        TestAuthority.Identity identity = new TestAuthority("kubernetes").issue(directory, "api");
        HttpsServer api = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.setHttpsConfigurator(new HttpsConfigurator(identity.sslContext()));
        api.createContext("/api/v1/namespaces/shop/pods", DiscoveryIT::listPods);
        String settings = "-Dpekko.discovery.kubernetes-api.";
        List<String> options = List.of(
                "--members",
                "n1,n2",
                "--discovery",
                "kubernetes-api",
                "--discovery-service",
                "tally",
                settings + "api-service-host-env-name=TEST_API_HOST",
                settings + "api-service-port-env-name=TEST_API_PORT",
                settings + "api-ca-path=" + identity.ca(),
                settings + "api-token-path=" + Files.writeString(directory.resolve("token"), "secret"),
                settings + "pod-namespace-path=" + Files.writeString(directory.resolve("namespace"), "shop"),
                "-Dpekko.remote.artery.canonical.port=" + ports.get(0),
                "-Dpekko.management.http.port=" + ports.get(1));
        String[] launcher = {
            "env",
            "TEST_API_HOST=127.0.0.1",
            "TEST_API_PORT=" + api.getAddress().getPort()
        };
        JvmNode n1 = at("127.0.0.2", node("n1", NodeMain.class, options)).launchedBy(launcher);
        JvmNode n2 = at("127.0.0.3", node("n2", NodeMain.class, options)).launchedBy(launcher);
        api.start();
        try {
            cluster.run(() -> {
                cluster.startAll(LONG);
                assertThat(TallyNodes.answer(n2, "add a 90s")).isEqualTo("done 1");
                awaitPekkoCluster(n1, n2);
            });
        } finally {
            api.stop(0);
        }
    }

    private static void listPods(HttpExchange exchange) throws IOException {
        String pod = """
                {"metadata": {}, "spec": {"containers": []}, "status": {"phase": "Running", "podIP": "%s"}}""";
        byte[] body = ("{\"items\": [" + pod.formatted("127.0.0.2") + "," + pod.formatted("127.0.0.3") + "]}")
                .getBytes(StandardCharsets.UTF_8);
        boolean expected = "Bearer secret".equals(exchange.getRequestHeaders().getFirst("Authorization"))
                && "labelSelector=app=tally".equals(exchange.getRequestURI().getQuery());
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(expected ? 200 : 403, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private JvmNode node(String name, Class<?> main, List<String> more) {
        List<String> options = new ArrayList<>(List.of("--node", name, "--members", "n1,n2,n3"));
        options.addAll(List.of("--data-dir", cluster.folder(name).toString()));
        options.addAll(QUICK);
        options.addAll(more);
        return cluster.node(name, main, options.toArray(String[]::new));
    }

    private static JvmNode at(String address, JvmNode node) {
        return node.options("-D" + ListenConfig.ADVERTISE + "=" + address);
    }

    private static List<String> records(int... hosts) {
        return IntStream.of(hosts)
                .mapToObj(host -> "--host-record=tally.test,127.0.0." + host)
                .toList();
    }

    /** Waits until the first node's Pekko cluster has exactly one member for each of these nodes. */
    private static void awaitPekkoCluster(JvmNode... nodes) {
        await().atMost(LONG).untilAsserted(() -> {
            String[] members = TallyNodes.answer(nodes[0], "places").split(",(?=\\d)", -1);
            assertThat(members).hasSameSizeAs(nodes);
            assertThat(nodes)
                    .allSatisfy(node -> assertThat(members).anyMatch(roles -> roles.contains("-" + node.name())));
        });
    }
}
