package io.murmuration.bootstrap.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The client against a server socket that misbehaves. */
final class ViewClientTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SILENCE = Duration.ofSeconds(2);
    private static final String VIEW = "{\"node\":\"n2\",\"group\":\"bank\"}";

    private static ActorSystem system;

    @BeforeAll
    static void start() {
        system = ActorSystem.create(
                "client",
                ConfigFactory.parseString("murmuration.admin.token = secret")
                        .withFallback(ConfigFactory.defaultReference()));
    }

    @AfterAll
    static void stop() {
        system.terminate();
        assertThat(system.getWhenTerminated()).succeedsWithin(LONG);
    }

    private static String response(String status, String body) {
        return "HTTP/1.1 " + status + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** Returns once the client has closed its connection. */
    private static CompletionStage<JsonNode> fetchFromServerThatSends(String response) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout((int) LONG.toMillis());
            ViewClient client = new ViewClient(system, response.isEmpty() ? SILENCE : LONG.multipliedBy(2));
            client.nodeIsAt("n2", "http://127.0.0.1:" + server.getLocalPort() + "/ops/murmuration");
            CompletionStage<JsonNode> view = client.fetch("n2", "bank");
            try (Socket socket = server.accept()) {
                socket.setSoTimeout((int) LONG.toMillis());
                BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                assertThat(lines.lines().takeWhile(line -> !line.isEmpty()).toList())
                        .startsWith("GET /ops/murmuration/groups/bank/view HTTP/1.1")
                        .noneMatch(line -> line.contains("secret") || line.startsWith("Authorization"));
                socket.getOutputStream().write(response.getBytes(UTF_8));
                assertThat(lines.read()).isEqualTo(-1);
            } catch (SocketException reset) {
                // Closed as well.
            }
            return view;
        }
    }

    @Test
    void fetchesAViewWithoutTheTokenAndClosesTheConnection() throws IOException {
        assertThat(fetchFromServerThatSends(response("200 OK", VIEW)))
                .succeedsWithin(LONG)
                .hasToString(VIEW);
    }

    @Test
    void refusesAnythingButThatNodesViewAndClosesTheConnection() throws IOException {
        for (String response : List.of(
                response("200 OK", VIEW.replace("n2", "n1")),
                response("200 OK", "<html>"),
                response("200 OK", VIEW + " ".repeat(300_000)),
                response("302 Found\r\nLocation: /elsewhere", ""),
                "")) { // Last, so that the client has warmed up and sends its request within the short timeout.
            assertThat(fetchFromServerThatSends(response).toCompletableFuture().handle((view, failure) -> failure))
                    .succeedsWithin(LONG)
                    .isNotNull();
        }
    }

    @Test
    void ignoresAUrlOfAnotherSchemeOrWithoutAHost() {
        ViewClient client = new ViewClient(system, LONG);
        for (String url : List.of("https://127.0.0.1:1/murmuration", "file:/murmuration", "http:///x", "a b")) {
            client.nodeIsAt("n2", url);
            assertThat(client.urlOf("n2")).as(url).isNull();
        }
    }
}
