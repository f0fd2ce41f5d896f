package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.tls.TestAuthority.tomorrow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.tls.SslContexts;
import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.bootstrap.tls.TestAuthority.Identity;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

/** Three nodes with mutual TLS in the test's JVM. */
@Tag("extended")
@Tag("parallel")
final class TlsClusterIT {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final List<Integer> ports = FreePorts.take(6);
    private final TestAuthority authority = new TestAuthority("ca");
    private final Map<Integer, MurmurationNode> nodes = new ConcurrentHashMap<>();
    private final Map<Integer, Replica<Tally>> replicas = new ConcurrentHashMap<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        nodes.values().stream().map(MurmurationNode::stop).toList().forEach(LocalNodes::result);
    }

    @Test
    void aMissingForeignOrExpiredCertificateGetsNothingInOrOut() throws Exception {
        // Pekko's provider reads the files of n1, and the JDK those of n2.
        Identity n1 = authority.issue(directory, "n1", "RSA", tomorrow());
        start(1, n1.options());
        start(
                2,
                new TestAuthority("intermediate", authority)
                        .issue(directory, "n2")
                        .options());
        start(3, authority.issue(directory, "n3").options());
        add(3);
        nodes.remove(3).close();

        // The foreign authority has the same name, so that clients offer its certificates. Its nodes trust ours.
        TestAuthority other = new TestAuthority("ca");
        Identity foreign = other.issue(directory, "foreign");
        TestAuthority.trust(foreign.ca(), other, authority);
        Identity expired =
                authority.issue(directory, "expired", "EC", Instant.now().minusSeconds(60));
        for (int node : List.of(1, 2)) {
            assertThat(keepsClient(node, n1.sslContext(), Duration.ofSeconds(1)))
                    .isTrue();
            assertThat(sendsToServer(node, n1.sslContext())).isTrue();
            for (SSLContext bad : List.of(SslContexts.fromPem(n1.ca()), foreign.sslContext(), expired.sslContext())) {
                assertThat(keepsClient(node, bad, LONG)).isFalse();
                assertThat(sendsToServer(node, bad)).isFalse();
            }
        }

        // A voter with its own data directory and address learns nothing without a trusted certificate.
        for (List<String> untrusted : List.of(foreign.options(), List.<String>of())) {
            start(3, untrusted);
            await().during(Duration.ofSeconds(3)).atMost(LONG).untilAsserted(() -> {
                add(1);
                assertThat(LocalNodes.result(replicas.get(3).status()).leader()).isNull();
            });
            assertThat(localCount(3)).isLessThanOrEqualTo(1);
            nodes.remove(3).close();
        }
        start(3, authority.issue(directory, "n3", "Ed25519", tomorrow()).options());
        assertThat(add(3)).isEqualTo(add(1) - 1);
    }

    @Test
    void certificatesAndTheAuthorityRotateWithoutAFailedCommand() throws Exception {
        List<Identity> files = ALL.stream()
                .map(node -> authority.issue(directory, "n" + node, node == 1 ? "RSA" : "EC", tomorrow()))
                .toList();
        ALL.forEach(node -> start(node, files.get(node - 1).options()));
        add(1);
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Long> load = CompletableFuture.supplyAsync(() -> addUntil(done));
        try {
            Identity oldClient = authority.issue(directory, "old");
            keepsItsCertificateWhileTheFilesAreInconsistent(files.get(0), oldClient);

            TestAuthority next = new TestAuthority("next");
            Identity newClient = next.issue(directory, "new");
            TestAuthority.trust(newClient.ca(), authority, next);
            files.forEach(identity -> TestAuthority.trust(identity.ca(), authority, next));
            for (int node : ALL) {
                await().atMost(LONG).until(() -> keepsClient(node, newClient.sslContext(), Duration.ofSeconds(1)));
            }
            for (int node : ALL) {
                install(next.issue(directory.resolve("next"), "n" + node), files.get(node - 1));
                for (int port : List.of(remotingPort(node), managementPort(node))) {
                    await().atMost(LONG).until(() -> issuerAt(port, newClient).equals("CN=next"));
                }
            }
            files.forEach(identity -> TestAuthority.trust(identity.ca(), next));
            Identity retired = authority.issue(directory, "retired");
            TestAuthority.trust(retired.ca(), next);
            for (int node : ALL) {
                await().atMost(LONG).until(() -> !keepsClient(node, retired.sslContext(), Duration.ofSeconds(1)));
            }

            // Only new connections show that the nodes accept each other's new certificates.
            nodes.remove(3).close();
            start(3, files.get(2).options());
            LocalNodes.result(replicas.get(3).ask(new Tally.Add("restarted"), LONG));
        } finally {
            done.set(true);
        }
        assertThat(LocalNodes.result(load) + 2).isEqualTo(add(3));
    }

    @Test
    void aQuarantinedNodeAsksForARestartAndRejoins() {
        ALL.forEach(node -> start(node, authority.issue(directory, "n" + node).options()));
        ALL.forEach(this::add);
        UniqueAddress n3 = Cluster.get(nodes.get(3).system()).selfUniqueAddress();
        for (int node : List.of(1, 2)) {
            ExtendedActorSystem system =
                    (ExtendedActorSystem) nodes.get(node).system().classicSystem();
            ((RemoteActorRefProvider) system.provider()).quarantine(n3.address(), Option.apply(n3.longUid()), "test");
        }

        await().atMost(LONG).until(() -> !isAlive(3));
        assertThat(isAlive(1) && isAlive(2)).isTrue();
        nodes.remove(3).close();
        start(3, authority.issue(directory, "n3").options());
        assertThat(add(3)).isEqualTo(4);
    }

    private void keepsItsCertificateWhileTheFilesAreInconsistent(Identity n1, Identity client) throws IOException {
        Identity renewed = authority.issue(directory.resolve("renewed"), "n1");
        X509Certificate before = certificateAt(remotingPort(1), client);
        Files.copy(renewed.certificate(), n1.certificate(), StandardCopyOption.REPLACE_EXISTING);
        await().during(Duration.ofSeconds(1))
                .atMost(LONG)
                .until(() -> certificateAt(remotingPort(1), client).equals(before));
        Files.delete(n1.key());
        await().during(Duration.ofSeconds(1))
                .atMost(LONG)
                .until(() -> certificateAt(remotingPort(1), client).equals(before));
        install(renewed, n1);
        await().atMost(LONG).until(() -> !certificateAt(remotingPort(1), client).equals(before));
    }

    private static void install(Identity from, Identity to) throws IOException {
        Files.copy(from.certificate(), to.certificate(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(from.key(), to.key(), StandardCopyOption.REPLACE_EXISTING);
    }

    /** Whether the node keeps a client's connection open. In TLS 1.3 a rejection comes after the client's handshake. */
    private boolean keepsClient(int node, SSLContext client, Duration wait) throws IOException {
        try (SSLSocket socket = connect(remotingPort(node), client)) {
            try {
                socket.startHandshake();
                socket.setSoTimeout((int) wait.toMillis());
                return socket.getInputStream().read() >= 0;
            } catch (SocketTimeoutException stillOpen) {
                return true;
            } catch (IOException rejected) {
                return false;
            }
        }
    }

    /** Whether the node sends any data to a server that does not ask for its certificate. */
    private boolean sendsToServer(int node, SSLContext context) throws IOException {
        try (ServerSocket server =
                context.getServerSocketFactory().createServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            nodes.get(node)
                    .system()
                    .classicSystem()
                    .actorSelection("pekko://murmuration@127.0.0.1:" + server.getLocalPort() + "/user/any")
                    .tell("secret", ActorRef.noSender());
            server.setSoTimeout((int) LONG.toMillis());
            Socket accepted = server.accept();
            try (accepted) {
                return accepted.getInputStream().read() >= 0;
            } catch (IOException rejected) {
                return false;
            }
        }
    }

    private static String issuerAt(int port, Identity client) throws IOException {
        return certificateAt(port, client).getIssuerX500Principal().getName();
    }

    /** Uses a new context, because a resumed session would report the certificate of an earlier one. */
    private static X509Certificate certificateAt(int port, Identity client) throws IOException {
        try (SSLSocket socket = connect(port, client.sslContext())) {
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    private static SSLSocket connect(int port, SSLContext client) throws IOException {
        return (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port);
    }

    private void start(int number, List<String> tls) {
        MurmurationNode node = new NodeOptions("n" + number, "n1,n2,n3", directory.resolve("data-" + number))
                .addresses(ports.subList(0, 3))
                .with("-Dmurmuration.links.enabled=on", "-Dmurmuration.tls.reload-interval=100ms")
                .with("-Dpekko.management.http.port=" + managementPort(number))
                .with(LocalNodes.QUICK)
                .with(tls)
                .start();
        nodes.put(number, node);
        replicas.put(number, node.start(Group.of("tally", Tally.machine())));
    }

    private int remotingPort(int node) {
        return ports.get(node - 1);
    }

    private int managementPort(int node) {
        return ports.get(node + 2);
    }

    private long add(int node) {
        return LocalNodes.result(replicas.get(node).ask(new Tally.Add("a"), LONG));
    }

    /** Returns the number of commands; fails if any does. */
    private long addUntil(AtomicBoolean done) {
        AtomicLong count = new AtomicLong();
        await().forever().pollInterval(Duration.ofMillis(20)).until(() -> {
            add(1);
            count.incrementAndGet();
            return done.get();
        });
        return count.get();
    }

    private long localCount(int node) {
        return LocalNodes.result(
                        replicas.get(node).readLocal(tally -> tally.counts().getOrDefault("a", 0L)))
                .value();
    }

    private boolean isAlive(int node) {
        return LocalNodes.result(
                new AliveCheck(nodes.get(node).system().classicSystem()).get().exceptionally(failure -> false));
    }
}
