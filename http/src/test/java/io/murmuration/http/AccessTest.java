package io.murmuration.http;

import static io.murmuration.http.Wire.add;
import static io.murmuration.http.Wire.get;
import static io.murmuration.http.Wire.post;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.murmuration.http.Counters.Add;
import io.murmuration.machine.internal.CombinedKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tokens, authorization, the scope of idempotency keys, and requests from web pages. */
final class AccessTest {
    private static final String ALICE = "Authorization: Bearer alice-1";
    private static final String BOB = "Authorization: Bearer bob-1";
    private static final String KEY = "Idempotency-Key: order-17";
    private static final Map<String, String> CALLERS = Map.of("alice-1", "alice", "alice-2", "alice", "bob-1", "bob");
    private static final HttpServer SERVER = start();
    private static final int PORT = SERVER.port();

    private static HttpServer start() {
        HttpApi api = TestNode.api("origins = [\"https://Shop.example:443/\"]");
        // sample access begins
        api.bearerTokens(token -> verify(token)) // the caller's name, or empty
                .authorizing((caller, request) -> !(request instanceof Counters.Clear) || caller.equals("alice"));
        // sample access ends
        return api.bind();
    }

    private static Optional<String> verify(String token) {
        if (token.equals("malformed")) {
            throw new IllegalStateException(token);
        }
        return Optional.ofNullable(CALLERS.get(token));
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @Test
    void refusesEveryOperationWithoutAValidToken() throws IOException {
        String[][] attempts = {
            {},
            {"Authorization: Bearer x"},
            {"Authorization: Bearer malformed"},
            {"Authorization: Basic YTpi"},
            {ALICE, BOB}
        };
        for (String[] headers : attempts) {
            assertThat(post(PORT, "/add", add("locked", 1), headers).summary())
                    .isEqualTo("401 unauthenticated not-applied");
            assertThat(get(PORT, "/value-of?name=a", headers).headers()).containsEntry("WWW-Authenticate", "Bearer");
            assertThat(get(PORT, "/value-of/events?name=a", headers).status()).isEqualTo(401);
        }
        assertThat(TestNode.valueOf("locked")).isZero();
    }

    @Test
    void asksTheRuleForEachRequest() throws IOException {
        TestNode.add("ruled", 1);

        assertThat(post(PORT, "/clear", "{\"name\":\"ruled\"}", BOB).summary()).isEqualTo("403 forbidden not-applied");
        assertThat(TestNode.valueOf("ruled")).isOne();
        assertThat(post(PORT, "/clear", "{\"name\":\"ruled\"}", ALICE).summary())
                .isEqualTo("204");
    }

    @Test
    void aKeyBelongsToOneCaller() throws IOException {
        String body = add("keyed", 1);

        assertThat(post(PORT, "/add", body, ALICE, KEY).summary()).isEqualTo("200 \"1\"");
        assertThat(post(PORT, "/add", body, BOB, KEY).summary()).isEqualTo("200 \"2\"");
        assertThat(TestNode.COUNTERS
                        .ask("order-17", new Add("keyed", 1))
                        .toCompletableFuture()
                        .join())
                .isEqualTo(3);
        assertThat(post(
                                PORT,
                                "/add",
                                "{ \"amount\": \"1\", \"name\": \"keyed\" }",
                                "Authorization: bearer alice-2",
                                KEY)
                        .summary())
                .isEqualTo("200 \"1\"");
        assertThat(post(PORT, "/add", add("keyed", 2), ALICE, KEY).summary()).isEqualTo("422 key-reused rejected");
        assertThat(post(PORT, "/clear", "{\"name\":\"keyed\"}", ALICE, KEY).status())
                .isEqualTo(422);
        assertThat(TestNode.valueOf("keyed")).isEqualTo(3);
    }

    /** Retries must find the keys that earlier releases have stored. */
    @Test
    void theStoredFormOfAKeyIsFixed() {
        String bare = "\u001fhttp:W36vC0zotYanoBsTlO5nkYzufb3g39KR";
        String quoted = "\u001fhttp:UeMLR8t0pPwTxxKz_8QhLkLEVbjjfCsK";
        // The group stores the first spelling.
        assertThat(CombinedKeys.spellingsOf(IdempotencyKeys.scoped("alice", "order-17")))
                .containsExactly(bare, quoted);
        assertThat(CombinedKeys.spellingsOf(IdempotencyKeys.scoped("alice", "\"order-17\"")))
                .containsExactly(quoted, bare);
        assertThat(IdempotencyKeys.scoped("a", "bc")).isNotEqualTo(IdempotencyKeys.scoped("ca", "b"));
    }

    @Test
    void refusesAnInvalidKey() throws IOException {
        for (String key : new String[] {"", "k".repeat(257), "a\tb\u00c3\u00a9", "a\r\nIdempotency-Key: b"}) {
            assertThat(post(PORT, "/add", add("badly-keyed", 1), ALICE, "Idempotency-Key: " + key)
                            .body())
                    .contains("400", "Idempotency-Key");
        }
        assertThat(TestNode.valueOf("badly-keyed")).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "403, Origin: https://evil.example",
        "403, Origin: null",
        "403, Origin: http://127.0.0.1:1",
        "403, Origin: http://shop.example",
        "403, Origin: https://evil.example|Sec-Fetch-Site: same-origin",
        "403, Sec-Fetch-Site: cross-site",
        "403, Sec-Fetch-Site: same-site",
        "403, Host: evil.example:PORT|Origin: http://evil.example:PORT|Sec-Fetch-Site: same-origin",
        "403, Host: 127.0.0.1.evil.example",
        "200, Origin: http://127.0.0.1:PORT|Sec-Fetch-Site: same-origin",
        "200, Host: localhost:PORT|Origin: http://localhost:PORT",
        "200, Host: [::1]:PORT|Origin: http://[::1]:PORT",
        "200, Host: shop.example|Origin: https://shop.example",
        "200, Origin: https://shop.example|Sec-Fetch-Site: cross-site"
    })
    void refusesWritesFromOtherOrigins(int status, String headers) throws IOException {
        long before = TestNode.valueOf("origin");
        String[] all = (headers.replace("PORT", String.valueOf(PORT)) + "|" + ALICE).split("\\|", -1);

        assertThat(post(PORT, "/add", add("origin", 1), all).status()).isEqualTo(status);
        assertThat(TestNode.valueOf("origin") - before).isEqualTo(status == 200 ? 1 : 0);
    }

    @Test
    void onlyAListedOriginGetsThroughABrowsersPreflightAndReadsResponses() throws IOException {
        String allowed = "Access-Control-Allow-Origin";
        String shop = "Origin: https://shop.example";
        String other = "Origin: https://other.example";
        String method = "Access-Control-Request-Method: POST";
        try (Wire browser = new Wire(PORT)) {
            Wire.Reply preflight =
                    browser.send("OPTIONS", "/add", "", shop, method).receive();
            assertThat(preflight.status()).isEqualTo(204);
            assertThat(preflight.headers())
                    .containsEntry(allowed, "https://shop.example")
                    .containsEntry("Access-Control-Allow-Headers", "Authorization, *")
                    .doesNotContainKey("Access-Control-Allow-Credentials");
            assertThat(browser.send("OPTIONS", "/add", "", other, method)
                            .receive()
                            .status())
                    .isEqualTo(405);
            assertThat(browser.send("OPTIONS", "/secret-reset", "", shop, method)
                            .receive()
                            .status())
                    .isEqualTo(404);
        }
        Wire.Reply added = post(PORT, "/add", add("shared", 1), shop, ALICE);
        Wire.Reply refused = post(PORT, "/add", add("shared", 1), shop);

        assertThat(added.summary()).isEqualTo("200 \"1\"");
        assertThat(added.headers().get("Access-Control-Expose-Headers")).contains("ETag", "Retry-After");
        assertThat(refused.status()).isEqualTo(401);
        assertThat(refused.headers()).containsEntry(allowed, "https://shop.example");
        assertThat(get(PORT, "/value-of/events?name=a", shop, ALICE).headers()).containsKey(allowed);
        assertThat(get(PORT, "/value-of?name=a", other, ALICE).headers())
                .containsEntry("Vary", "Origin")
                .doesNotContainKey(allowed);
    }

    @Test
    void aReboundNameCannotReadFromLoopback() throws IOException {
        assertThat(SERVER.uri().getHost()).isEqualTo("127.0.0.1");
        for (String path : new String[] {"/value-of?name=a", "/value-of/events?name=a", "/openapi.json"}) {
            assertThat(get(PORT, path, ALICE, "Host: evil.example").summary())
                    .isEqualTo("403 cross-origin not-applied");
        }
    }

    @Test
    void anotherApiOnTheSamePortHasItsOwnRules() throws IOException {
        HttpApi orders = TestNode.api("").bearerTokens(AccessTest::verify);
        HttpApi stock = TestNode.api("");
        // sample routes begins
        Route stockRoute = stock.route();
        HttpServer server = orders.bind(Directives.pathPrefix("stock", () -> stockRoute));
        // sample routes ends
        try (server) {
            assertThat(get(server.port(), "/value-of?name=a").status()).isEqualTo(401);
            assertThat(get(server.port(), "/stock/value-of?name=a").status()).isEqualTo(200);
        }
    }

    /** The route is told that it is public, but is served on loopback. */
    @Test
    void aPublicServerAnswersToAnyNameButRefusesReboundWrites() throws IOException {
        try (HttpServer server = TestNode.empty(TestNode.COUNTERS, "")
                .query(Counters.Echo.class)
                .bind(TestNode.api("host = 0.0.0.0").route())) {
            String host = "Host: shop.internal";
            String body = add("public", 1);

            assertThat(post(server.port(), "/add", body, host).status()).isEqualTo(200);
            assertThat(post(server.port(), "/add", body, host, "Origin: https://shop.internal")
                            .status())
                    .isEqualTo(200);
            assertThat(post(server.port(), "/add", body, host, "Origin: http://shop.internal")
                            .status())
                    .isEqualTo(403);
        }
    }

    @Test
    @Tag("slow")
    void followsTheTokensFile(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("tokens"), "# callers\r\nalice 0123456789abcdef\r\n");
        String old = "Authorization: Bearer 0123456789abcdef";
        String next = "Authorization: Bearer fedcba9876543210";
        try (HttpServer server = TestNode.api("tokens-file = \"" + file + "\"").bind();
                Wire stream = new Wire(server.port())) {
            stream.send("GET", "/value-of/events?name=revoked", "", old).receive();
            assertThat(stream.event()).contains("data: \"0\"");

            Files.writeString(file, "alice fedcba9876543210");
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> get(server.port(), "/value-of?name=a", next).status() == 200);
            assertThat(get(server.port(), "/value-of?name=a", old).status()).isEqualTo(401);
            TestNode.add("revoked", 1);
            assertThat(stream.event()).startsWith("event: problem").contains("unauthenticated");
            assertThat(stream.event()).isEmpty();

            Files.writeString(file, "alice fedcba9876543210\nbob short");
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> get(server.port(), "/value-of?name=a", next).status() == 401);
        }
        assertThatIllegalArgumentException()
                .isThrownBy(TestNode.api("tokens-file = \"" + file + "\"")::bind)
                .withMessageContaining("line 2")
                .withMessageNotContaining("short");
    }
}
