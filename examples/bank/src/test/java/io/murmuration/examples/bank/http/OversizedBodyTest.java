package io.murmuration.examples.bank.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OversizedBodyTest {
    private static final byte[] BLOCK = new byte[50_000];
    private static final int BLOCKS = 1000;
    private static final long BYTES = (long) BLOCK.length * BLOCKS;

    private static ActorSystem<Void> system;
    private static int port;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @BeforeAll
    static void startServer() throws Exception {
        system = ActorSystem.create(
                Behaviors.empty(),
                "oversized-body-test",
                ConfigFactory.parseString(
                                "pekko.actor.provider = local, pekko.loglevel = OFF, pekko.stdout-loglevel = OFF")
                        .withFallback(ConfigFactory.load()));
        port = BankServer.bind(system, new FakeReplica().replica(), "127.0.0.1", 0, () -> 0)
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS)
                .address()
                .getPort();
    }

    @AfterAll
    static void stopServer() throws Exception {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @CsvSource({"PUT, /accounts/a", "POST, /accounts/a/deposits", "POST, /accounts/a/withdrawals", "POST, /transfers"})
    void answers50MegabytesWith413WhetherSizedOrChunked(String method, String path) throws Exception {
        BodyPublisher chunked = BodyPublishers.ofByteArrays(Collections.nCopies(BLOCKS, BLOCK));

        assertTooLarge(send(method, path, BodyPublishers.fromPublisher(chunked, BYTES)));
        assertTooLarge(send(method, path, chunked));
        assertThat(send("GET", "/accounts/a", BodyPublishers.noBody()).statusCode())
                .isEqualTo(404);
    }

    @Test
    void appliesTheExactLimitToAChunkedBody() throws Exception {
        BodyPublisher fits = BodyPublishers.fromPublisher(BodyPublishers.ofByteArray(new byte[65_536]));
        BodyPublisher exceeds = BodyPublishers.fromPublisher(BodyPublishers.ofByteArray(new byte[65_537]));

        assertTooLarge(send("PUT", "/accounts/b", exceeds));
        assertThat(send("PUT", "/accounts/b", fits).statusCode()).isEqualTo(201);
    }

    @ParameterizedTest
    @CsvSource({"gzip, 415", "'identity, br', 415", "identity, 400", "UTF-8, 400"})
    void refusesAnEncodedBodyBeforeItParsesIt(String coding, int status) throws Exception {
        try (Socket socket = start("Content-Encoding: " + coding + "\r\nContent-Length: 1\r\n\r\nx")) {
            socket.shutdownOutput();

            assertThat(socket.getInputStream()).asString(StandardCharsets.UTF_8).startsWith("HTTP/1.1 " + status);
        }
    }

    /** The chunked body is a single chunk, which Pekko's parser refuses by itself. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientThatSendsEverythingBeforeReadingReceivesTheResponse(boolean chunked) throws Exception {
        try (Socket socket = start(
                chunked
                        ? "Transfer-Encoding: chunked\r\n\r\n" + Long.toHexString(BYTES) + "\r\n"
                        : "Content-Length: " + BYTES + "\r\n\r\n")) {
            for (int i = 0; i < BLOCKS; i++) {
                socket.getOutputStream().write(BLOCK);
            }

            Scanner response = new Scanner(socket.getInputStream(), StandardCharsets.UTF_8).useDelimiter("}");
            assertThat(response.next()).startsWith("HTTP/1.1 413 ").endsWith("\"code\":\"too-large\"");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Expect: 100-continue\r\n"})
    void answersADeclaredLengthWithoutWaitingForTheBody(String header) throws Exception {
        try (Socket socket = start(header + "Content-Length: " + BYTES + "\r\n\r\n")) {
            BufferedReader lines =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));

            assertThat(lines.lines()
                            .filter(line -> line.matches("HTTP/1.1 [2-5].*"))
                            .findFirst())
                    .hasValueSatisfying(status -> assertThat(status).startsWith("HTTP/1.1 413 "));
        }
    }

    private static Socket start(String rest) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(20_000);
        String headers = "POST /transfers HTTP/1.1\r\nHost: localhost\r\n" + rest;
        socket.getOutputStream().write(headers.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private HttpResponse<String> send(String method, String path, BodyPublisher body) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        return client.send(HttpRequest.newBuilder(uri).method(method, body).build(), BodyHandlers.ofString());
    }

    private static void assertTooLarge(HttpResponse<String> response) throws IOException {
        assertThat(response.statusCode()).isEqualTo(413);
        assertThat(response.headers().firstValue("Content-Type")).hasValue("application/problem+json");
        assertThat(new ObjectMapper().readTree(response.body()).get("code").asText())
                .isEqualTo("too-large");
    }
}
