package io.murmuration.examples.bank.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.murmuration.testkit.jvm.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.server.Directives;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PageRoutesTest {
    private static final URI LAUNCHER = URI.create("http://127.0.0.1:4711/");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private ActorSystem<Void> system;
    private int alone;
    private int launched;

    @BeforeAll
    void start() throws Exception {
        system = ActorSystem.create(
                Behaviors.empty(),
                "page-test",
                ConfigFactory.parseString(
                                "pekko.actor.provider = local, pekko.loglevel = OFF, pekko.stdout-loglevel = OFF")
                        .withFallback(ConfigFactory.load()));
        alone = bind(0, PageRoutes.withoutConsole());
        int port = FreePorts.take(1).get(0);
        launched = bind(port, new PageRoutes(Directives.reject(), LAUNCHER, port));
    }

    @AfterAll
    void stop() throws Exception {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    @Test
    void aBrowserGetsAPageThatCannotBeFramed() throws Exception {
        HttpResponse<String> page = send(alone, "GET", "/", "Accept", "text/html,*/*;q=0.8");

        assertThat(page.body()).contains("<title>Murmuration bank</title>");
        assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                .contains("default-src 'self'", "frame-ancestors 'none'");
        assertThat(send(alone, "GET", "/page/bank.js", "Accept", "*/*")
                        .headers()
                        .firstValue("Content-Type")
                        .orElseThrow())
                .startsWith("text/javascript");
    }

    @Test
    void onlyALocalBrowserIsSentToTheLauncher() throws Exception {
        assertThat(send(launched, "GET", "/", "Accept", "text/html").headers().firstValue("Location"))
                .hasValue(LAUNCHER.toString());
        assertThat(send(launched, "GET", "/", "Accept", "*/*").body()).startsWith("This is a node");
        assertThat(send(launched, "GET", "/", "Accept", "text/html", "X-Forwarded-For", "192.0.2.1")
                        .body())
                .contains("<title>");
        int forwarded = bind(0, new PageRoutes(Directives.reject(), LAUNCHER, launched));
        assertThat(send(forwarded, "GET", "/", "Accept", "text/html").body()).contains("<title>");
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /nodes",
        "POST, /nodes/n1/kill",
        "POST, /nodes/n1/cut",
        "GET, /page/none.js",
        "GET, /page/..%2Fopenapi.yaml",
        "GET, /page/..%2Fpage%2Fbank.js"
    })
    void aNodeHasNoFaultRoutesAndNoOtherFiles(String method, String path) throws Exception {
        assertThat(send(alone, method, path, "Accept", "*/*").statusCode()).isEqualTo(404);
    }

    @Test
    void thePageGetsProblemsWithStatus200() throws Exception {
        HttpResponse<String> missing = send(alone, "GET", "/accounts/none", "Prefer", "status-in-body");

        assertThat(missing.statusCode()).isEqualTo(200);
        assertThat(missing.body()).contains("\"status\":404", "no-such-account");
        assertThat(send(alone, "PUT", "/accounts/new", "Prefer", "status-in-body")
                        .statusCode())
                .isEqualTo(201);
    }

    private int bind(int port, PageRoutes page) throws Exception {
        OriginGuard guard = new OriginGuard("127.0.0.1", List.of());
        return BankServer.bind(system, new FakeReplica().replica(), "127.0.0.1", port, () -> 0, guard, page)
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS)
                .address()
                .getPort();
    }

    private HttpResponse<String> send(int port, String method, String path, String... headers) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, BodyPublishers.noBody())
                .headers(headers)
                .build();
        return client.send(request, BodyHandlers.ofString());
    }
}
