package io.murmuration.examples.bank.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.murmuration.examples.bank.fleet.Fleet;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.fleet.JavaCommand;
import io.murmuration.examples.bank.fleet.NodeSpec;
import io.murmuration.examples.bank.fleet.NodeState;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The node here is a process that only waits, and a server that records what is forwarded to it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PageServerTest {
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<String> forwarded = new CopyOnWriteArrayList<>();
    private Fleet fleet;
    private PageServer page;
    private HttpServer node;

    static final class Idle {
        private Idle() {}

        public static void main(String[] unused) throws IOException {
            System.in.readAllBytes();
        }
    }

    @BeforeAll
    void start(@TempDir Path dir) throws IOException {
        List<Integer> ports = FreePorts.take(3);
        NodeSpec spec = new NodeSpec("n1", "127.0.0.1", ports.get(0), ports.get(1), ports.get(2));
        fleet = Fleet.open(dir, List.of(spec), JavaCommand.likeThisOne(Idle.class.getName()), line -> {});
        page = PageServer.start(fleet, 0, List.of(), line -> {});
        fleet.attachPage(page.url(), List.of());
        fleet.startAll();
        node = HttpServer.create(new InetSocketAddress(spec.host(), spec.httpPort()), 0);
        node.createContext("/", exchange -> {
            try (exchange) {
                forwarded.add(exchange.getRequestHeaders().getFirst("Idempotency-Key") + " "
                        + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                // The first attempt has an unknown outcome.
                boolean first = forwarded.size() == 1;
                exchange.sendResponseHeaders(first ? 504 : 200, 0);
                String body = first ? "{\"code\":\"outcome-unknown\"}" : "{\"balance\":9223372036854775807}";
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
        node.start();
    }

    @BeforeEach
    void forget() {
        forwarded.clear();
    }

    @AfterAll
    void stop() {
        node.stop(0);
        page.close();
        fleet.close();
    }

    @ParameterizedTest
    @CsvSource({
        "Origin, https://evil.example",
        "Origin, null",
        "Origin, http://127.0.0.1:1",
        "Sec-Fetch-Site, cross-site"
    })
    void anotherOriginCanNeitherPayNorInjectFaults(String header, String value) throws Exception {
        for (String path :
                List.of("transfers", "nodes/n1/kill", "nodes/n1/pause", "nodes/n1/cut", "nodes/n1/restart")) {
            assertThat(send("POST", path, header, value, "Idempotency-Key", "k").statusCode())
                    .isEqualTo(403);
        }
        assertThat(send("PUT", "accounts/a", header, value).statusCode()).isEqualTo(403);
        assertThat(send("GET", "nodes/n1/kill", header, value).statusCode()).isEqualTo(404);

        assertThat(forwarded).isEmpty();
        assertThat(NodeState.of(fleet.dir())).singleElement().matches(NodeState::isHealthy);
    }

    @Test
    void anotherNameReadsNothing() throws Exception {
        try (Socket socket = new Socket(page.url().getHost(), page.url().getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write("GET /accounts HTTP/1.1\r\nHost: rebound.example\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 403 ");
        }
        assertThat(forwarded).isEmpty();
    }

    @Test
    void reportsTheFaultsThatItInjects() throws Exception {
        assertThat(send("POST", "nodes/n1/cut").body()).contains("\"cut\":true");
        assertThat(send("POST", "nodes/n1/heal").body()).contains("\"cut\":false", "n1 was healed.");
        assertThat(send("POST", "nodes/n1/heal").body()).contains("n1 was not cut off.");
        assertThat(send("POST", "nodes/n9/cut").body()).contains("fault-refused", "the nodes are [n1]");
    }

    @Test
    void forwardsNoEncodedBody() throws Exception {
        assertThat(send("POST", "transfers", "Idempotency-Key", "k", "Content-Encoding", "gzip")
                        .statusCode())
                .isEqualTo(415);
        assertThat(forwarded).isEmpty();
    }

    @Test
    void retriesAPaymentOnlyWithItsKey() throws Exception {
        assertThat(send("POST", "accounts/a/deposits").statusCode()).isEqualTo(400);
        assertThat(forwarded).isEmpty();

        assertThat(send("POST", "accounts/a/deposits", "Idempotency-Key", "k").body())
                .isEqualTo("{\"balance\":9223372036854775807}");
        assertThat(forwarded).containsExactly("k {\"amount\":1}", "k {\"amount\":1}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "page/bank.js", "murmuration/console/group-view.js", "murmuration/console/uplot/uPlot.esm.js"
            })
    void servesThePageWithoutANode(String path) throws Exception {
        HttpResponse<String> file = send("GET", path);

        assertThat(file.statusCode()).isEqualTo(200);
        assertThat(file.headers().firstValue("X-Frame-Options")).hasValue("DENY");
        assertThat(forwarded).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'', 200", "page/bank.js, 200", "nodes, 200", "total, 200", "accounts/a, 200", "nodes/n1/kill, 404"})
    void answersHeadLikeGet(String path, int status) throws Exception {
        HttpResponse<String> head = send("HEAD", path);
        HttpResponse<String> get = send("GET", path);

        assertThat(List.of(head.statusCode(), get.statusCode())).containsOnly(status);
        assertThat(withoutDate(head)).isEqualTo(withoutDate(get));
        assertThat(NodeState.of(fleet.dir())).singleElement().matches(NodeState::isHealthy);
    }

    private static HttpHeaders withoutDate(HttpResponse<?> response) {
        return HttpHeaders.of(response.headers().map(), (name, value) -> !name.equalsIgnoreCase("date"));
    }

    @Test
    void aPortThatIsTakenIsAClearError() {
        assertThatThrownBy(() -> PageServer.start(fleet, page.url().getPort(), List.of(), line -> {}))
                .isInstanceOf(FleetException.class)
                .hasMessageContaining("--page-port");
    }

    private HttpResponse<String> send(String method, String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(page.url().resolve(path))
                .method(
                        method,
                        method.matches("GET|HEAD")
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofString("{\"amount\":1}"));
        return client.send((headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    }
}
