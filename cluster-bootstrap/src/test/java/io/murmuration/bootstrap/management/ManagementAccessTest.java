package io.murmuration.bootstrap.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.bootstrap.NodeStartException;
import io.murmuration.bootstrap.tls.ArteryTls;
import io.murmuration.bootstrap.tls.SslContexts;
import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.bootstrap.tls.TestAuthority.Identity;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.management.javadsl.ManagementRouteProvider;
import org.apache.pekko.management.javadsl.ManagementRouteProviderSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The access rules of a real node's management port. */
public final class ManagementAccessTest {
    private static final String TOKEN = "c2VjcmV0+/_-.~==";
    private static final String WITH_TOKEN = "-Dmurmuration.admin.token=" + TOKEN;
    private static final String ALICE = "alice-0123456789abcdef";
    private static final String READER = "reader-0123456789abcdef";

    /** An application's route that needs an administrator even without TLS. */
    public static final class Write implements ManagementRouteProvider {
        private final AdminAccess access;

        public Write(ExtendedActorSystem system) {
            access = AdminAccess.of(system.settings().config());
        }

        @Override
        public Route routes(ManagementRouteProviderSettings settings) {
            return Directives.path("write", () -> access.requireAdmin(() -> Directives.complete("written")));
        }
    }

    private final List<Integer> ports = FreePorts.take(2);
    private final TestAuthority authority = new TestAuthority("ca");
    private final TestAuthority readers = new TestAuthority("readers");
    private final HttpClient plain = HttpClient.newHttpClient();
    private String scheme = "http";

    @TempDir
    Path directory;

    @Test
    void withoutTokenOrTlsReadsAreOpenAndWritesAreOff() throws Exception {
        try (MurmurationNode node = start(List.of())) {
            assertThat(get(plain, "/cluster/members").statusCode()).isEqualTo(200);
            assertRefused(get(plain, "/write"), 403, "MURMURATION_ADMIN_TOKEN");
            assertRefused(get(plain, "/write", "Bearer " + TOKEN), 403, "are off");
            HttpRequest leave = request("/cluster/members/" + node.system().address())
                    .DELETE()
                    .build();
            assertThat(plain.send(leave, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(405);
        }
    }

    @Test
    @SuppressWarnings("try") // The node is used through its port.
    void withATokenWritesNeedExactlyThatToken() throws Exception {
        try (MurmurationNode node = start(List.of(), WITH_TOKEN + "\n")) {
            assertThat(get(plain, "/cluster/members").statusCode()).isEqualTo(200);
            assertThat(get(plain, "/write", "Bearer " + TOKEN).body()).isEqualTo("written");
            assertThat(get(plain, "/write", "bearer " + TOKEN).body()).isEqualTo("written");
            assertRefused(get(plain, "/write"), 401, "needs the admin token");
            for (String wrong : List.of("Bearer", "Bearer c2Vj", "Bearer " + TOKEN + "=", "Basic " + TOKEN, TOKEN)) {
                assertRefused(get(plain, "/write", wrong), 401, "admin token");
            }
        }
    }

    @Test
    @SuppressWarnings("try") // The node is used through its port.
    void neverLogsTheTokenOfAMalformedHeader() throws Exception {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(log);
        try (MurmurationNode node = start(List.of(), WITH_TOKEN)) {
            assertRefused(get(plain, "/write", "Bearer " + TOKEN + " # comment"), 401, "admin token");
            assertRefused(get(plain, "/write", basic(TOKEN) + " # comment"), 401, "admin token");
            // Pekko logs asynchronously but in order, so wait for a later malformed header.
            plain.send(request("/alive").header("Accept", "marker").build(), HttpResponse.BodyHandlers.discarding());

            await().atMost(Duration.ofSeconds(30))
                    .until(() -> log.list.toString().contains("marker"));
            assertThat(log.list.toString()).doesNotContain(TOKEN, basic(TOKEN));
        } finally {
            root.detachAppender(log);
        }
    }

    @Test
    void refusesToStartWithATokenThatNoHeaderCanCarry() {
        assertThatThrownBy(() -> start(List.of(), "-Dmurmuration.admin.token=two words"))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining("openssl rand")
                .hasMessageNotContaining("two words");
    }

    @Test
    @SuppressWarnings("try") // The node is used through its port.
    void withTlsOnlyTheHealthChecksAreOpen() throws Exception {
        Identity own = authority.issue(directory, "n1");
        try (MurmurationNode node = start(own.options(), WITH_TOKEN)) {
            assertThatIOException().isThrownBy(() -> get(plain, "/alive"));
            scheme = "https";
            HttpClient anonymous = client(SslContexts.fromPem(own.ca()));
            Identity admin = authority.issue(directory, "admin");
            HttpClient certified = client(SslContexts.fromPem(admin.ca(), admin.certificate(), admin.key()));

            assertThat(get(anonymous, "/alive").statusCode()).isEqualTo(200);
            assertThat(get(anonymous, "/ready?probe=1").statusCode()).isEqualTo(200);
            for (String path : List.of("/cluster/members", "/bootstrap/seed-nodes", "/write")) {
                assertThat(get(certified, path).statusCode()).as(path).isEqualTo(200);
                assertThat(get(anonymous, path, "Bearer " + TOKEN).statusCode()).isEqualTo(200);
                assertRefused(get(anonymous, path), 401, "client certificate");
                assertRefused(get(anonymous, path, "Bearer wrong"), 401, "is wrong");
            }
            for (String path : List.of("/metrics", "/murmuration/groups", "/alive/../cluster/members", "/alive/x")) {
                assertRefused(get(anonymous, path), 401, "client certificate");
            }
        }
    }

    @Test
    @SuppressWarnings("try") // The node is used through its port.
    void withTlsABrowserMaySendTheTokenAsAPasswordForTheConsoleOnly() throws Exception {
        scheme = "https";
        Identity own = authority.issue(directory, "n1");
        try (MurmurationNode node = start(own.options(), WITH_TOKEN, "-Dpekko.management.http.base-path=ops")) {
            HttpClient browser = client(SslContexts.fromPem(own.ca()));
            String base = "/ops/murmuration/";

            for (String path : List.of("console/uplot/uPlot.min.css", "groups", "explain")) {
                assertThat(get(browser, base + path, basic(TOKEN)).statusCode())
                        .as(path)
                        .isEqualTo(200);
                assertThat(get(browser, base + path, "Bearer " + TOKEN).statusCode())
                        .isEqualTo(200);
                assertRefused(get(browser, base + path, basic("wrong")), 401, "is wrong");
                assertRefused(get(browser, base + path, "Basic ~~~"), 401, "admin token");
            }
            for (String path : List.of("console", "console/", "groups/bank/views")) {
                assertThat(get(browser, base + path).headers().allValues("WWW-Authenticate"))
                        .contains("Basic realm=\"murmuration\"");
            }
            for (String path : List.of("operations/1", "backups/1", "console/../../write", "groupsx")) {
                assertRefused(get(browser, base + path, basic(TOKEN)), 401, "needs a client certificate");
            }
            HttpRequest post = request(base + "groups/bank/snapshot")
                    .header("Authorization", basic(TOKEN))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            assertRefused(browser.send(post, HttpResponse.BodyHandlers.ofString()), 401, "needs a client certificate");
        }
    }

    private static String basic(String password) {
        return "Basic " + Base64.getEncoder().encodeToString(("anybody:" + password).getBytes(StandardCharsets.UTF_8));
    }

    @Test
    @SuppressWarnings("try") // The node is used through its port.
    void withTlsAForeignOrExpiredCertificateHasNoAccess() throws Exception {
        scheme = "https";
        Identity own = authority.issue(directory, "n1");
        try (MurmurationNode node = start(own.options())) {
            // With the same name, so that the client offers its certificate.
            Identity foreign = new TestAuthority("ca").issue(directory, "foreign");
            TestAuthority.trust(foreign.ca(), authority);
            Identity expired =
                    authority.issue(directory, "expired", "EC", Instant.now().minusSeconds(60));
            assertThatIOException().isThrownBy(() -> get(client(foreign.sslContext()), "/write"));
            assertThatIOException().isThrownBy(() -> get(client(expired.sslContext()), "/write"));
            assertRefused(get(client(SslContexts.fromPem(own.ca())), "/write", "Bearer x"), 401, "no admin token");

            // An open connection loses its access too.
            HttpClient expiring = client(authority
                    .issue(directory, "expiring", "EC", Instant.now().plusSeconds(8))
                    .sslContext());
            assertThat(get(expiring, "/write").body()).isEqualTo("written");
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> get(expiring, "/write").statusCode() == 401);
        }
    }

    @Test
    @SuppressWarnings("try") // The node is used through its port.
    void tokensFromAFileChangeWithoutARestart() throws Exception {
        Path file = tokensFile();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.bootstrap");
        logger.addAppender(log);
        try (MurmurationNode node = start(List.of(), "--tokens-file", file.toString())) {
            assertThat(get(plain, "/write", "Bearer " + ALICE).body()).isEqualTo("written");
            assertRefused(get(plain, "/write", "Bearer " + READER), 403, "read-only");
            assertRefused(get(plain, "/write"), 401, "tokens-file");

            Files.writeString(file, "bob admin " + READER);

            assertRefused(get(plain, "/write", "Bearer " + ALICE), 401, "is wrong");
            assertThat(post(plain, "/murmuration/undrain", "Bearer " + READER).statusCode())
                    .isEqualTo(200);

            HttpRequest twoLines = request("/murmuration/undrain")
                    .headers("Content-Type", "application/json", "Authorization", "Bearer " + READER)
                    .POST(HttpRequest.BodyPublishers.ofString("{\"a\u2028b\": 1}"))
                    .build();
            plain.send(twoLines, HttpResponse.BodyHandlers.discarding());
            assertThat(log.list.toString()).contains("body={\"a\\u2028b\":1} by=token:bob from=127.0.0.1");
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    @SuppressWarnings("try") // The node is used through its port.
    void readOnlyCredentialsReadButNeverWriteAndEachWriteIsLoggedOnce() throws Exception {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.bootstrap");
        Level level = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
        Identity reader = reader();
        try (MurmurationNode node = startWithReaders()) {
            HttpClient anonymous = client(SslContexts.fromPem(reader.ca()));
            HttpClient readOnly = client(reader.sslContext());
            HttpClient admin = client(authority.issue(directory, "admin").sslContext());
            for (String path :
                    List.of("/metrics", "/cluster/members", "/murmuration/groups", "/murmuration/services")) {
                assertThat(get(readOnly, path).statusCode()).as(path).isEqualTo(200);
                assertThat(get(anonymous, path, "Bearer " + READER).statusCode())
                        .isEqualTo(200);
            }
            assertThat(get(anonymous, "/murmuration/console/", basic(READER)).statusCode())
                    .isEqualTo(200);
            for (String path : List.of("/write", "/murmuration/operations/1")) {
                assertRefused(get(readOnly, path), 403, "read-only");
            }
            for (String path :
                    List.of("/write", "/murmuration/undrain", "/murmuration/backups/1", "/cluster/members")) {
                assertRefused(post(readOnly, path), 403, "read-only");
                assertRefused(post(anonymous, path, "Bearer " + READER), 403, "read-only");
            }
            assertThat(post(admin, "/murmuration/undrain").statusCode()).isEqualTo(200);
            assertThat(post(readOnly, "/murmuration/undrain", "Bearer " + ALICE).statusCode())
                    .isEqualTo(200);
            assertThat(post(anonymous, "/write", "Bearer " + TOKEN).body()).isEqualTo("written");

            String undrain = "[n1] admin request path=/murmuration/undrain body={} by=certificate:";
            assertThat(log.list.stream().map(ILoggingEvent::getFormattedMessage).toList())
                    .anyMatch(line -> line.startsWith("refused a request") && line.contains("by=token:prometheus"))
                    .noneMatch(line -> line.contains(ALICE) || line.contains(READER) || line.contains(TOKEN))
                    .filteredOn(line -> line.contains("admin request"))
                    .containsExactly(
                            undrain + "\"CN=admin\" from=127.0.0.1",
                            undrain + "\"CN=reader\",token:alice from=127.0.0.1",
                            "admin request method=POST path=/write by=admin-token from=127.0.0.1");
        } finally {
            logger.detachAppender(log);
            logger.setLevel(level);
        }
    }

    @Test
    void aReadOnlyCertificateIsNoNodeAndLosesItsAccessWithItsCa() throws Exception {
        Identity reader = reader();
        try (MurmurationNode node = startWithReaders()) {
            ArteryTls artery = new ArteryTls(node.system().classicSystem());
            HttpClient readOnly = client(reader.sslContext());
            assertThat(get(readOnly, "/metrics").statusCode()).isEqualTo(200);

            // The session of a client that has been admitted elsewhere, as after a resumption.
            assertThat(artery.verifyServerSession("", sessionOf(reader)).isDefined())
                    .isTrue();
            assertThat(artery.verifyServerSession("", sessionOf(authority.issue(directory, "n2")))
                            .isDefined())
                    .isFalse();
            assertRemotingDrops(reader);

            TestAuthority.trust(directory.resolve("readers.crt"), new TestAuthority("next"));
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> get(readOnly, "/metrics").statusCode() == 401);
        }
    }

    /** The client sees an alert, a reset or the end of the stream, whichever arrives first. */
    private void assertRemotingDrops(Identity client) throws IOException {
        try (Socket remoting = client.sslContext().getSocketFactory().createSocket("127.0.0.1", ports.get(0))) {
            remoting.setSoTimeout(30_000);
            try {
                assertThat(remoting.getInputStream().read()).isNegative();
            } catch (IOException dropped) {
                assertThat(dropped).isNotInstanceOf(SocketTimeoutException.class);
            }
        }
    }

    /** Returns a server's session with a client, whichever of the two authorities has issued its certificate. */
    private SSLSession sessionOf(Identity client) throws IOException {
        Identity server = authority.issue(directory, "server");
        TestAuthority.trust(server.ca(), authority, readers);
        try (SSLServerSocket listener = (SSLServerSocket) server.sslContext()
                        .getServerSocketFactory()
                        .createServerSocket(0, 1, InetAddress.getLoopbackAddress());
                SSLSocket connecting = (SSLSocket) client.sslContext()
                        .getSocketFactory()
                        .createSocket(listener.getInetAddress(), listener.getLocalPort());
                SSLSocket accepted = (SSLSocket) listener.accept()) {
            accepted.setNeedClientAuth(true);
            CompletableFuture<SSLSession> handshake = CompletableFuture.supplyAsync(connecting::getSession);
            SSLSession session = accepted.getSession();
            assertThat(handshake.join().isValid()).isTrue();
            assertThat(session.getPeerCertificates()).isNotEmpty();
            return session;
        }
    }

    private Identity reader() {
        Identity reader = readers.issue(directory, "reader");
        TestAuthority.trust(reader.ca(), authority);
        return reader;
    }

    private MurmurationNode startWithReaders() throws IOException {
        scheme = "https";
        Path ca = directory.resolve("readers.crt");
        TestAuthority.trust(ca, readers);
        return start(
                authority.issue(directory, "n1").options(),
                WITH_TOKEN,
                "-Dmurmuration.tls.reload-interval=100ms",
                "--read-only-ca",
                ca.toString(),
                "--tokens-file",
                tokensFile().toString());
    }

    private Path tokensFile() throws IOException {
        return Files.writeString(
                directory.resolve("tokens"), "alice admin " + ALICE + "\nprometheus read-only " + READER + "\n");
    }

    private HttpResponse<String> post(HttpClient client, String path, String... authorization)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                request(path).header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.noBody());
        List.of(authorization).forEach(value -> request.header("Authorization", value));
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private MurmurationNode start(List<String> tls, String... more) {
        List<String> options = new ArrayList<>(List.of(
                "--node",
                "n1",
                "--addresses",
                "n1=127.0.0.1:" + ports.get(0),
                "-Dmurmuration.bootstrap.storage=off",
                "-Dpekko.management.http.port=" + ports.get(1),
                "-Dpekko.management.http.routes.write=" + Write.class.getName()));
        options.addAll(tls);
        options.addAll(List.of(more));
        return MurmurationNode.start(NodeConfig.load(options.toArray(String[]::new)));
    }

    private static HttpClient client(SSLContext context) {
        return HttpClient.newBuilder().sslContext(context).build();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(scheme + "://127.0.0.1:" + ports.get(1) + path));
    }

    private HttpResponse<String> get(HttpClient client, String path, String... authorization)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = request(path);
        List.of(authorization).forEach(value -> request.header("Authorization", value));
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static void assertRefused(HttpResponse<String> response, int status, String error) throws IOException {
        assertThat(response.statusCode()).as(response.uri().toString()).isEqualTo(status);
        assertThat(new ObjectMapper().readTree(response.body()).get("error").asText())
                .contains(error)
                .doesNotContain(TOKEN);
        assertThat(response.headers().firstValue("WWW-Authenticate").isPresent())
                .isEqualTo(status == 401);
    }
}
