package io.murmuration.examples.bank.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the headers of browsers over a plain socket, because the JDK's client cannot set {@code Host}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CrossOriginTest {
    private ActorSystem<Void> system;
    private int port;

    @BeforeAll
    void start() throws Exception {
        system = ActorSystem.create(
                Behaviors.empty(),
                "origin-test",
                ConfigFactory.parseString(
                                "pekko.actor.provider = local, pekko.loglevel = OFF, pekko.stdout-loglevel = OFF")
                        .withFallback(ConfigFactory.load()));
        OriginGuard guard = new OriginGuard("bank.internal", List.of("HTTPS://Bank.example:443/"));
        port = BankServer.bind(
                        system,
                        new FakeReplica().replica(),
                        "127.0.0.1",
                        0,
                        () -> 0,
                        guard,
                        PageRoutes.withoutConsole())
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS)
                .address()
                .getPort();
        send("PUT /accounts/a", "", "");
        send("PUT /accounts/b", "", "");
        assertThat(send("POST /accounts/a/deposits", "", "{\"amount\":1000}")).startsWith("HTTP/1.1 200 ");
    }

    @AfterAll
    void stop() throws Exception {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Origin: https://evil.example",
                "Origin: null",
                "Origin: ",
                "Origin: <not an origin>",
                "Origin: http://127.0.0.1:1",
                "Origin: http://127.0.0.1",
                "Origin: https://127.0.0.1:PORT",
                "Origin: http://localhost:PORT",
                "Origin: http://127.0.0.1:PORT.evil.example",
                "Origin: http://127.0.0.1:PORT|Origin: https://evil.example",
                "Origin: http://127.0.0.1:PORT https://evil.example",
                "Origin: http://bank.example",
                "Origin: https://bank.example.evil.example",
                "Origin: https://evil.example|X-Forwarded-Host: evil.example",
                "Origin: https://evil.example|Sec-Fetch-Site: same-origin",
                "Sec-Fetch-Site: cross-site",
                "Sec-Fetch-Site: same-site",
                "Origin: http://127.0.0.1:PORT|Sec-Fetch-Site: cross-site",
                "Host: rebound.example:PORT|Origin: http://rebound.example:PORT",
                "Host: 127.0.0.1.rebound.example:PORT|Origin: http://127.0.0.1.rebound.example:PORT"
            })
    void aWriteFromAnotherOriginChangesNothing(String headers) throws Exception {
        String before = books();

        assertThat(List.of(
                        send("PUT /accounts/c", headers, ""),
                        send("POST /accounts/a/deposits", headers, "{\"amount\":1}"),
                        send("POST /accounts/a/withdrawals", headers, "{\"amount\":2}"),
                        send("POST /transfers", headers, "{\"from\":\"a\",\"to\":\"b\",\"amount\":4}")))
                .allSatisfy(response -> assertThat(response)
                        .startsWith("HTTP/1.1 403 ")
                        .contains("application/problem+json", "\"code\":\"cross-origin\""));
        assertThat(books()).as("the balances and the log index").isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Host: LocalHost",
                "Origin: http://127.0.0.1:PORT",
                "Origin: http://127.0.0.1:PORT|Sec-Fetch-Site: same-origin",
                "Host: localhost:9000|Origin: http://localhost:9000",
                "Host: [::1]:PORT|Origin: http://[::1]:PORT",
                "Host: bank.internal:PORT|Origin: http://bank.internal:PORT",
                "Origin: https://bank.example|Sec-Fetch-Site: same-origin",
                "Host: bank.example|Origin: https://bank.example"
            })
    void aWriteFromTheBanksOwnPageOrFromAProgramIsExecuted(String headers) throws Exception {
        String before = books();

        assertThat(send("POST /accounts/a/withdrawals", headers, "{\"amount\":1}"))
                .startsWith("HTTP/1.1 200 ");
        assertThat(books()).isNotEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rebound.example:PORT", "127.0.0.1.rebound.example", "localhost.example", "x.bank.example"})
    void onLoopbackAnotherNameReadsNothing(String host) throws Exception {
        for (String path : List.of("/accounts", "/accounts/a", "/total", "/events", "/explain", "/")) {
            assertThat(send("GET " + path, "Host: " + host + "|X-Forwarded-Host: localhost", ""))
                    .startsWith("HTTP/1.1 403 ")
                    .contains("Unknown host", "--origin");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:9000", "[::1]:PORT", "[::1]", "bank.internal:PORT", "Bank.example"})
    void theBanksOwnNamesRead(String host) throws Exception {
        assertThat(send("GET /total", "Host: " + host, "")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void aServerOnAnotherInterfaceAnswersToAnyName() {
        OriginGuard guard = BankServer.guardAt("0.0.0.0", new OriginGuard("0.0.0.0", List.of()));

        assertThat(guard.refusal("GET", name -> name.equals("host") ? List.of("any-name.example") : List.of()))
                .isEmpty();
    }

    @Test
    void anotherOriginGetsNoPermissionToReadOrWrite() throws Exception {
        String headers = "Origin: https://evil.example|Access-Control-Request-Method: PUT";

        assertThat(send("OPTIONS /accounts/a", headers, "")).doesNotContainIgnoringCase("Access-Control-Allow");
        assertThat(send("GET /total", headers, "")).doesNotContainIgnoringCase("Access-Control-Allow");
    }

    private String books() throws IOException {
        String response = send("GET /accounts", "", "");
        assertThat(response).startsWith("HTTP/1.1 200 ");
        return response.substring(response.indexOf("\r\n\r\n"));
    }

    /** The headers are separated by bars. */
    private String send(String request, String headers, String body) throws IOException {
        String all = (headers.startsWith("Host") ? "" : "Host: 127.0.0.1:PORT|")
                + (headers.isEmpty() ? "" : headers + "|")
                + "Connection: close|Content-Type: text/plain|Content-Length: " + body.length() + "||";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            String head = request + " HTTP/1.1\r\n" + all.replace("|", "\r\n").replace("PORT", Integer.toString(port));
            socket.getOutputStream().write((head + body).getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
