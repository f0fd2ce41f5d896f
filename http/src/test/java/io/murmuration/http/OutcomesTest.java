package io.murmuration.http;

import static io.murmuration.http.Wire.add;
import static io.murmuration.http.Wire.get;
import static io.murmuration.http.Wire.post;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.server.Directives;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each result of a command or query has its own response. */
final class OutcomesTest {
    private static final HttpServer SERVER = TestNode.api("body-bytes-max = 200000")
            .checking(Counters.Change.class, change -> {
                if (change.name().equals("reserved")) {
                    throw new IllegalArgumentException("That name is reserved.");
                }
            })
            .bind();
    private static final int PORT = SERVER.port();

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @Test
    void keepsNumbersThatJavaScriptWouldRound() throws IOException {
        assertThat(post(PORT, "/add", add("wide", 9007199254740993L)).summary()).isEqualTo("200 \"9007199254740993\"");
        assertThat(get(PORT, "/value-of?name=wide").summary()).isEqualTo("200 \"9007199254740993\"");
        assertThat(TestNode.valueOf("wide")).isEqualTo(9007199254740993L);
        assertThat(post(PORT, "/clear", "{\"name\":\"wide\"}").summary()).isEqualTo("204");
    }

    @Test
    void everyTypePassesThroughTheLogUnchanged() throws IOException {
        assertThat(post(PORT, "/store", "{\"name\":\"all\",\"value\":" + Everything.JSON + "}")
                        .body())
                .isEqualTo(Everything.JSON);
    }

    @Test
    void readsAQueryFromItsParameters() throws IOException {
        String url = "/echo?name=a+%C3%A9%26%2B&numbers=1&numbers=-2&flag=true&point=%7B%22x%22:1,%22y%22:2%7D";

        assertThat(get(PORT, url).body())
                .isEqualTo("{\"name\":\"a é&+\",\"numbers\":[1,-2],\"flag\":true,\"point\":{\"x\":1,\"y\":2}}");
        assertThat(get(PORT, "/echo?name=").body())
                .isEqualTo("{\"name\":\"\",\"numbers\":[],\"flag\":null,\"point\":null}");
        assertThat(get(PORT, "/echo?name=a&name=b").body()).contains("/name occurs more than once");
        assertThat(get(PORT, "/echo?name=a&numbers=1.5").body()).contains("/numbers/0 must be a whole number");
        assertThat(get(PORT, "/echo?name=a&numbers=%205").body()).contains("/numbers/0 must be a whole number");
        assertThat(get(PORT, "/echo?name=a&flag=true%0A").body()).contains("/flag must be true or false");
        assertThat(get(PORT, "/echo?name=a&flag=yes").body()).contains("/flag must be true or false");
        assertThat(get(PORT, "/echo?name=%FF").body()).contains("not valid UTF-8");
        assertThat(get(PORT, "/echo?nam=a").body()).contains("/nam is unknown");
    }

    @Test
    void aRejectionCarriesItsValue() throws IOException {
        Wire.Reply reply = post(PORT, "/add", add("poor", -1));

        assertThat(reply.summary()).isEqualTo("409 rejected rejected");
        assertThat(reply.json().get("rejection")).hasToString("{\"type\":\"Negative\",\"current\":\"0\"}");
    }

    @Test
    void constructorsAndChecksRefuseWithTheirMessages() throws IOException {
        assertThat(post(PORT, "/add", add("", 1)).body()).contains("400", "The name is empty.");
        assertThat(post(PORT, "/add", add("reserved", 1)).body()).contains("400", "That name is reserved.");
        assertThat(TestNode.valueOf("reserved")).isZero();
    }

    @Test
    void theServicesOwnFailuresTellTheOutcomeButNotTheCause() throws IOException {
        Wire.Reply fold = post(PORT, "/throw", "{\"name\":\"a\"}");
        Wire.Reply query = get(PORT, "/broken?name=a");

        assertThat(fold.summary()).isEqualTo("500 failed rejected");
        assertThat(query.summary()).isEqualTo("500 failed not-applied");
        assertThat(fold.body() + query.body()).doesNotContain("secret", "Exception");
        assertThat(post(PORT, "/divide", "{\"name\":\"nan\"}").summary()).isEqualTo("410 reply-lost applied");
        assertThat(TestNode.valueOf("nan")).isOne();
    }

    @Test
    void refusesWhatIsTooLargeForTheApiOrTheLog() throws IOException {
        String tooLarge = "413 too-large not-applied";
        String chunk = "30d41\r\n" + " ".repeat(200_001) + "\r\n0\r\n\r\n";

        assertThat(post(PORT, "/add", add("x".repeat(150_000), 1)).summary()).isEqualTo(tooLarge);
        assertThat(post(PORT, "/add", add("x".repeat(1_000_000), 1)).summary()).isEqualTo(tooLarge);
        assertThat(post(PORT, "/add", "{", "Content-Length: 5000000000").summary())
                .isEqualTo(tooLarge);
        assertThat(post(PORT, "/add", chunk, "Transfer-Encoding: chunked").summary())
                .isEqualTo(tooLarge);
    }

    @Test
    void refusesABodyWithAContentEncoding() throws IOException {
        for (String coding :
                new String[] {"gzip", "BR", "identity, zstd", "identity\r\nContent-Encoding: deflate", "?"}) {
            for (String path : new String[] {"/add", "/value-of", "/reached"}) {
                Wire.Reply reply = post(PORT, path, add("encoded", 1), "Content-Encoding: " + coding);
                assertThat(reply.summary()).as(coding).isEqualTo("415 unsupported-encoding not-applied");
                assertThat(reply.headers()).containsEntry("Accept-Encoding", "identity");
            }
        }
        assertThat(post(PORT, "/add", add("encoded", 1), "Content-Encoding: Identity")
                        .summary())
                .isEqualTo("200 \"1\"");
        assertThat(post(PORT, "/add", add("encoded", 1), "Content-Encoding: UTF-8")
                        .summary())
                .isEqualTo("200 \"2\"");
    }

    @Test
    void acceptsOnlyJsonAndTheOperationsMethod() throws IOException {
        assertThat(post(PORT, "/add", add("form", 1), "Content-Type: text/plain")
                        .summary())
                .isEqualTo("415 not-json not-applied");
        assertThat(post(PORT, "/add", add("form", 1), "Content-Type: application/json; charset=UTF-8")
                        .summary())
                .isEqualTo("200 \"1\"");
        assertThat(get(PORT, "/add").headers()).containsEntry("Allow", "POST");
        assertThat(post(PORT, "/value-of/events?name=a", "").summary()).isEqualTo("405 wrong-method not-applied");
        assertThat(post(PORT, "/secret-reset", "{\"name\":\"form\"}").summary()).isEqualTo("404 not-found not-applied");
        assertThat(TestNode.valueOf("form")).isOne();
    }

    static Stream<Arguments> failures() {
        return Stream.of(
                arguments(
                        new NotAppliedException.Overloaded("n2", Duration.ofMillis(2100)),
                        "503 overloaded not-applied",
                        "3"),
                arguments(new NotAppliedException.NoLeader("n2"), "503 unavailable not-applied", "1"),
                arguments(new NotAppliedException.SessionEnded("n2"), "503 unavailable not-applied", "1"),
                arguments(new NotAppliedException.Closed("n2"), "503 unavailable not-applied", "1"),
                arguments(new NotAppliedException.Unsupported("n2"), "422 unsupported not-applied", null),
                arguments(new OutcomeUnknownException("n2"), "504 outcome-unknown unknown", "1"),
                arguments(new OutcomeUnknownException.ReplyLost("n2", 1), "410 reply-lost applied", null),
                arguments(new IllegalStateException("n2"), "500 failed unknown", null));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void translatesTheGroupsFailures(RuntimeException failure, String summary, String retryAfter) throws IOException {
        Spy failing = new Spy(TestNode.COUNTERS, (method, result) -> CompletableFuture.failedFuture(failure));
        try (HttpServer server = TestNode.api(failing.client(), "").bind()) {
            Wire.Reply reply = post(server.port(), "/add", add("failing", 1));

            assertThat(reply.summary()).isEqualTo(summary);
            assertThat(reply.headers().get("Retry-After")).isEqualTo(retryAfter);
            assertThat(reply.body()).doesNotContain("n2");
        }
    }

    @Test
    void runsUnderAPrefixOfTheApplicationsServer() throws IOException {
        HttpApi api = TestNode.api("").named(Counters.Add.class, "plus");
        ServerBinding binding = Http.get(TestNode.NODE.system())
                .newServerAt("127.0.0.1", 0)
                .bind(Directives.concat(Directives.pathPrefix("v1", api::route), Directives.complete("own")))
                .toCompletableFuture()
                .join();
        try {
            int port = binding.localAddress().getPort();

            assertThat(post(port, "/v1/plus", add("prefix", 2)).summary()).isEqualTo("200 \"2\"");
            assertThat(get(port, "/v1/openapi.json").body())
                    .isEqualTo(api.openApi().replace("//127.0.0.1", "//127.0.0.1:" + port + "/v1"));
            assertThat(get(port, "/v1/docs").headers()).containsEntry("Location", "docs/");
            assertThat(get(port, "/v1/add").summary()).isEqualTo("200 own");
        } finally {
            binding.unbind().toCompletableFuture().join();
        }
    }
}
