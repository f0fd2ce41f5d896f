package io.murmuration.bootstrap.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.bootstrap.NodeStartException;
import io.murmuration.bootstrap.tls.SslContexts;
import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.bootstrap.tls.TestAuthority.Identity;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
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

            await().until(() -> log.list.toString().contains("marker"));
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
