package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.Installation.await;
import static io.murmuration.bootstrap.Installation.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.Replica;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Discovery among nodes in the test's JVM. */
@Tag("extended")
@Tag("parallel")
final class LocalDiscoveryIT {
    private static final String LOOKUP = "-Dpekko.management.cluster.bootstrap.contact-point-discovery.";

    private final Map<String, MurmurationNode> nodes = new HashMap<>();
    private final List<PortForwarder> forwarders = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void close() throws IOException {
        nodes.values().stream().map(MurmurationNode::stop).toList().forEach(Installation::result);
        for (PortForwarder forwarder : forwarders) {
            forwarder.close();
        }
    }

    /** The first node has a static address, as during a move to discovery. */
    @Test
    void nodesReachEachOtherOnlyThroughTheAdvertisedPorts() throws IOException {
        List<Integer> advertised = FreePorts.take(4);
        List<Integer> bound = FreePorts.take(4);
        for (int i = 0; i < 4; i++) {
            forwarders.add(new PortForwarder(advertised.get(i), bound.get(i)));
        }
        List<String> places =
                advertised.stream().map(port -> "127.0.0.1:" + port).toList();
        List<List<String>> finding = List.of(
                List.of("--addresses", "n1=" + places.get(0)),
                List.of("--advertise", places.get(1), "--contact-points", places.get(2) + "," + places.get(3)));
        List<Replica<Long>> replicas = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            List<String> options = new ArrayList<>(finding.get(i));
            options.addAll(List.of("--bind", "127.0.0.1:" + bound.get(i)));
            options.add("-Dpekko.management.http.port=" + advertised.get(2 + i));
            options.add("-Dpekko.management.http.bind-port=" + bound.get(2 + i));
            replicas.add(start("n" + (i + 1), "n1,n2", options));
            awaitPekkoCluster(i + 1);
        }

        assertThat(add(replicas.get(0))).isEqualTo(1);
        assertThat(add(replicas.get(1))).isEqualTo(2);
        assertThat(forwarders).allMatch(forwarder -> forwarder.connections() > 0);
    }

    /** Uses only Pekko's own keys. The first node's members are itself, as after a recovery. */
    @Test
    void aSingleNodeGrowsAndAMemberIsReplacedUnderANewNameWithSrvRecords() throws IOException {
        List<Integer> ports = FreePorts.take(4);
        try (Dnsmasq dns = new Dnsmasq(directory)) {
            dns.serve(ports.stream()
                    .map(port -> "--srv-host=_management._tcp.sum.test,localhost," + port)
                    .toList());
            List<Replica<Long>> replicas = new ArrayList<>();
            for (int port : ports) {
                List<String> options = new ArrayList<>(dns.options());
                options.addAll(List.of(
                        "-Dpekko.discovery.method=pekko-dns",
                        LOOKUP + "service-name=sum.test",
                        LOOKUP + "port-name=management",
                        LOOKUP + "required-contact-point-nr=1",
                        LOOKUP + "contact-with-all-contact-points=off",
                        // With those two, a later node would form its own cluster if the first one answered late.
                        "-Dpekko.management.cluster.bootstrap.new-cluster-enabled=" + replicas.isEmpty(),
                        "-Dpekko.remote.artery.canonical.hostname=127.0.0.1",
                        "-Dpekko.remote.artery.canonical.port=0",
                        "-Dpekko.management.http.port=" + port));
                if (replicas.size() == 3) {
                    result(replicas.get(0).admin().members().set(List.of("n1", "n2", "n3"), Installation.LONG));
                    result(nodes.remove("n1").stop());
                }
                replicas.add(start("n" + (replicas.size() + 1), replicas.size() < 3 ? "n1" : "n1,n2,n3", options));
                awaitPekkoCluster(nodes.size());
            }

            result(replicas.get(1).admin().members().set(List.of("n2", "n3", "n4"), Installation.LONG));
            result(nodes.remove("n2").stop());

            assertThat(add(replicas.get(3))).isEqualTo(1);
        }
    }

    /** The second node looks nothing up. The JVM resolves the SRV record's host to an address that nobody uses. */
    @Test
    void findsANodeAtANewAddressBeforeTheTtlOfTheOldOneEnds() throws IOException {
        List<Integer> ports = FreePorts.take(3);
        String service = "_management._tcp.sum.test";
        String srv = "--srv-host=" + service + ",localhost," + ports.get(1);
        try (Dnsmasq dns = new Dnsmasq(directory)) {
            dns.serve(List.of("--local-ttl=3600", srv, "--host-record=localhost,127.0.0.6"));
            List<String> options = new ArrayList<>(dns.options());
            options.addAll(List.of("--discovery", "dns", "--discovery-service", service, "--advertise", "127.0.0.1:0"));
            options.add("-Dpekko.management.http.port=" + ports.get(0));
            Replica<Long> first = start("n1", "n1,n2", options);
            ServiceDiscovery discovery = Discovery.get(
                            Objects.requireNonNull(nodes.get("n1")).system())
                    .loadServiceDiscovery("pekko-dns");
            assertThat(result(discovery.lookup(Lookup.parseSrv(service), Installation.LONG))
                            .getAddresses())
                    .hasSize(1);

            dns.serve(List.of("--local-ttl=3600", srv, "--host-record=localhost,127.0.0.7"));
            start(
                    "n2",
                    "n1,n2",
                    List.of(
                            "--addresses",
                            "n2=127.0.0.7:" + ports.get(2),
                            "-Dpekko.management.http.port=" + ports.get(1)));

            assertThat(add(first)).isEqualTo(1);
        }
    }

    @Test
    void refusesToStartIfTheMethodCannotBeLoaded() {
        List<String> options = List.of(
                "--discovery",
                "kubernetes-api",
                "--advertise",
                "127.0.0.1:0",
                "-Dpekko.management.http.port=0",
                "-Dpekko.discovery.kubernetes-api.api-service-host-env-name=TEST_API_HOST",
                "-Dpekko.discovery.kubernetes-api.api-token-path=" + directory.resolve("token"),
                "-Dpekko.discovery.kubernetes-api.api-ca-path=" + directory.resolve("missing.crt"));

        assertThatThrownBy(() -> start("n1", "n1", options))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContainingAll("\"kubernetes-api\" cannot be loaded", "missing.crt");
    }

    private Replica<Long> start(String name, String members, List<String> more) {
        List<String> options = new ArrayList<>(List.of("--node", name, "--members", members));
        options.addAll(List.of("--data-dir", directory.resolve(name).toString()));
        options.addAll(DiscoveryIT.QUICK);
        options.addAll(more);
        MurmurationNode node = MurmurationNode.start(NodeConfig.load(options.toArray(String[]::new)));
        nodes.put(name, node);
        return node.start(Installation.counter());
    }

    private static long add(Replica<Long> replica) {
        return result(replica.ask(new Installation.Add(1), Installation.LONG));
    }

    private void awaitPekkoCluster(int size) {
        await(() -> assertThat(nodes.values())
                .allSatisfy(
                        node -> assertThat(Cluster.get(node.system()).state().getMembers())
                                .hasSize(size)));
    }
}
