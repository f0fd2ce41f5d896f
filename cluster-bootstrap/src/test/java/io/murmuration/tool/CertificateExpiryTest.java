package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.bootstrap.NodeStartException;
import io.murmuration.bootstrap.tls.NodeTls;
import io.murmuration.bootstrap.tls.SslContexts;
import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.bootstrap.tls.TestAuthority.Identity;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A real node reports each certificate that expires: in its log, its metrics and {@code murmuration explain}. */
@Tag("extended")
final class CertificateExpiryTest {
    private static final String TOKEN = "secret";

    private final List<Integer> ports = FreePorts.take(2);
    private final String url = "https://127.0.0.1:" + ports.get(1);
    private final TestAuthority root = new TestAuthority("root");
    private final Logger logger = (Logger) LoggerFactory.getLogger(NodeTls.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @TempDir
    Path directory;

    @BeforeEach
    void listen() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
    }

    @Test
    @SuppressWarnings("try") // The node is used through its port.
    void reportsAnIntermediateBeforeAndAfterItExpiresAndNamesItAtTheNextStart() throws Exception {
        TestAuthority middle = new TestAuthority("middle", root, Instant.now().plusSeconds(3_600));
        Identity own = middle.issue(directory, "n1");
        TestAuthority.trust(clientCa(), root);
        try (MurmurationNode node = start(own)) {
            assertThat(gauge("expiring", "CN=middle")).containsExactly(1.0);
            assertThat(gauge("remaining_seconds", "CN=middle").get(0)).isBetween(3_000.0, 3_600.0);
            assertThat(gauge("expiring", "CN=n1")).containsExactly(0.0);
            assertThat(gauge("expiring", "CN=root")).containsExactly(0.0);
            assertThat(explain().exits(1).out())
                    .contains("n1: CERTIFICATE_EXPIRING: The TLS certificate " + own.certificate() + " (CN=middle");
            explain("--wait").exits(0);
            awaitLog("CN=middle, serial \\w+\\) expires at");

            TestAuthority brief = new TestAuthority("brief", root, Instant.now().plusSeconds(8));
            brief.issue(directory, "n1");
            // The JDK does not check the dates of a certificate that it trusts directly, so the client still connects.
            TestAuthority.trust(clientCa(), brief);
            awaitLog("CN=brief, serial \\w+\\) expired at");

            assertThat(gauge("expiring", "CN=middle")).isEmpty();
            assertThat(gauge("remaining_seconds", "CN=brief").get(0)).isNegative();
            CommandRun expired = explain("--json").exits(1);
            assertThat(expired.json().findValuesAsText("kind")).containsExactly("CERTIFICATE_EXPIRED");
            assertThat(expired.json().path("healthy").asBoolean()).isFalse();
            assertThat(run("ok-to-stop", "n1").exits(1).out()).contains("chain of n1 has expired");
        }
        assertThatThrownBy(() -> start(own))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining("intermediate certificate CN=brief in " + own.certificate() + " expired at");
    }

    @Test
    @SuppressWarnings("try") // The node is used through its port.
    void anExpiredAuthorityThatIsNotUsedBlocksNothingAndIsReportedUntilItIsRemoved() throws Exception {
        Identity own = root.issue(directory, "n1");
        TestAuthority.trust(own.ca(), new TestAuthority("former", Instant.now().minusSeconds(60)), root);
        TestAuthority.trust(clientCa(), root);
        try (MurmurationNode node = start(own)) {
            assertThat(explain("--wait").exits(0).out())
                    .contains("CERTIFICATE_EXPIRED: The TLS certificate " + own.ca() + " (CN=former", "or remove it");
            assertThat(gauge("expiring", "CN=former")).containsExactly(1.0);
            run("ok-to-stop", "n1").exits(0);

            TestAuthority.trust(own.ca(), root);

            await().atMost(AdminNodes.LONG)
                    .until(() -> gauge("expiring", "CN=former").isEmpty());
            explain().exits(0);
        }
    }

    private Path clientCa() {
        return directory.resolve("client-ca.crt");
    }

    private MurmurationNode start(Identity own) {
        List<String> options = new ArrayList<>(own.options());
        options.addAll(List.of("--node", "n1", "--addresses", "n1=127.0.0.1:" + ports.get(0)));
        options.addAll(List.of(
                "-Dmurmuration.bootstrap.storage=off",
                "-Dmurmuration.tls.reload-interval=100ms",
                "-Dmurmuration.admin.token=" + TOKEN,
                "-Dpekko.management.http.port=" + ports.get(1)));
        return MurmurationNode.start(NodeConfig.load(options.toArray(String[]::new)));
    }

    private CommandRun explain(String... more) throws IOException {
        return run("explain", more);
    }

    private CommandRun run(String command, String... more) throws IOException {
        Path token = Files.writeString(directory.resolve("token"), TOKEN);
        List<Object> arguments =
                new ArrayList<>(List.of(command, "--url", url, "--tls-ca", clientCa(), "--token-file", token));
        arguments.addAll(List.of(more));
        return CommandRun.of(arguments.toArray());
    }

    private List<Double> gauge(String name, String subject) throws IOException, InterruptedException {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(SslContexts.fromPem(clientCa()))
                .build();
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/metrics"))
                .header("Authorization", "Bearer " + TOKEN)
                .build();
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body()
                .lines()
                .filter(line -> line.startsWith("murmuration_certificate_" + name + "{"))
                .filter(line -> line.contains("subject=\"" + subject + "\""))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .toList();
    }

    private void awaitLog(String pattern) {
        await().atMost(AdminNodes.LONG)
                .untilAsserted(() -> assertThat(log.list.toString()).containsPattern(pattern));
    }
}
