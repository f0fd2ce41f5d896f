package io.murmuration.examples.bank.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.murmuration.examples.bank.payments.Loader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BankClientTest {
    private static final Duration TRY = Duration.ofSeconds(30);

    private final Deque<Integer> script = new ArrayDeque<>();
    private final Deque<String> notOfTheBank = new ArrayDeque<>();
    private final Set<String> keys = new LinkedHashSet<>();
    private HttpServer server;
    private int asked;

    @BeforeEach
    void start() throws Exception {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void asksAgainWithTheSameKeyUntilThereIsAnAnswer() throws Exception {
        script.addAll(List.of(503, 504, 429, 408, 500, 200));

        Reply reply = send(List.of(url()), Call.payment(null, "a", 1, null), TRY);

        assertThat(reply).isInstanceOfSatisfying(Reply.Answered.class, answered -> {
            assertThat(answered.carriedOut()).isTrue();
            assertThat(answered.index()).isEqualTo(7);
        });
        assertThat(asked).isEqualTo(6);
        assertThat(keys).hasSize(1);
    }

    @Test
    void aRefusalIsAnAnswer() throws Exception {
        script.add(409);

        assertThat(send(List.of(url()), Call.payment("a", null, 1, "k"), TRY))
                .isInstanceOfSatisfying(
                        Reply.Answered.class,
                        answered -> assertThat(answered.carriedOut()).isFalse());
        assertThat(keys).containsExactly("k");
    }

    @Test
    void retriesAfterAResponseThatComesFromAProxy() throws Exception {
        notOfTheBank.addAll(
                List.of("<html>Not Found</html>", "{\"message\":\"Forbidden\"}", "", "<html>Log in</html>"));
        script.addAll(List.of(404, 403, 301, 200, 200));

        assertThat(send(List.of(url()), Call.payment("a", null, 1, "k"), TRY))
                .isInstanceOfSatisfying(
                        Reply.Answered.class,
                        answered -> assertThat(answered.index()).isEqualTo(7));
        assertThat(asked).isEqualTo(5);
    }

    @Test
    void reportsNotAppliedIfNoAttemptWasApplied() throws Exception {
        for (int i = 0; i < 10_000; i++) {
            script.add(503);
        }

        // An attempt that times out during a pause of this machine has an unknown outcome.
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(send(List.of(url(), closed()), Call.open("a"), Duration.ofMillis(500)))
                        .isInstanceOf(Reply.NotApplied.class));
    }

    @Test
    void reportsUnknownIfAnyAttemptHadAnUnknownOutcome() throws Exception {
        script.add(504);
        for (int i = 0; i < 1000; i++) {
            script.add(503);
        }

        assertThat(send(List.of(url()), Call.open("a"), Duration.ofMillis(500))).isInstanceOf(Reply.Unknown.class);
    }

    @Test
    void goesToAnotherNodeWhenOneCannotBeReached() throws Exception {
        script.add(200);

        assertThat(send(List.of(closed(), closed(), url()), Call.get("/total"), TRY))
                .isInstanceOf(Reply.Answered.class);
    }

    @Test
    void aFaultyNodeIsAvoidedEvenIfTheOthersHaveJustFailed() {
        URI faulty = URI.create("http://127.0.0.1:1");
        Targets targets = new Targets(List.of(faulty, url()), faulty::equals);

        targets.gave(targets.take(), false);

        assertThat(List.of(targets.take(), targets.take(), targets.take())).containsOnly(1);
    }

    @Test
    void sendsNoMoreRequestsToANodeThatHangs() {
        Targets targets = new Targets(List.of(url(), url(), url()), url -> false);
        int[] taken = new int[3];
        for (int i = 0; i < 30; i++) {
            int target = targets.take();
            taken[target]++;
            if (target != 0) {
                targets.gave(target, true);
            }
        }

        assertThat(taken[0]).isEqualTo(1);
    }

    private Reply send(List<URI> urls, Call call, Duration timeout) throws InterruptedException {
        try (BankClient client = new BankClient(urls, TRY)) {
            return client.send(call, timeout);
        }
    }

    private URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private static URI closed() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return URI.create("http://127.0.0.1:" + socket.getLocalPort());
        }
    }

    private synchronized void answer(HttpExchange exchange) throws IOException {
        asked++;
        String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
        if (key != null) {
            keys.add(key);
        }
        exchange.getRequestBody().readAllBytes();
        String text = notOfTheBank.isEmpty() ? "{\"index\":7,\"code\":\"x\"}" : notOfTheBank.poll();
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(script.isEmpty() ? 500 : script.poll(), body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @Test
    void aLoadKeepsOpeningAccountsAtABankThatIsSlow() throws Exception {
        // The client's backoff allows at most seven attempts before its timeout.
        script.addAll(Collections.nCopies(8, 503));
        script.addAll(Collections.nCopies(8, 200));

        try (BankClient client = new BankClient(List.of(url()), TRY)) {
            assertThat(new Loader(client, 1, Duration.ofMillis(550)).open(List.of("a", "b")))
                    .isZero();
        }
    }

    @Test
    void aLoadCountsAllAccountsAsUnopenedIfTheBankIsDown() throws Exception {
        try (BankClient client = new BankClient(List.of(closed()), TRY)) {
            assertThat(new Loader(client, 1, Duration.ofMillis(100)).open(Collections.nCopies(5_000, "a")))
                    .isEqualTo(5_000);
        }
    }
}
