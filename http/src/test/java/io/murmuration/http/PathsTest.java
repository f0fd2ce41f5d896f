package io.murmuration.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.http.Counters.Add;
import io.murmuration.http.Counters.Clear;
import io.murmuration.http.Counters.Echo;
import io.murmuration.http.Counters.Reached;
import io.murmuration.http.Counters.ValueOf;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operation at a declared path follows the same rules as one at its name. */
final class PathsTest {
    private static final String BASE = "/v1/counters/";
    private static final String ONE = "{\"amount\":1}";
    private static final String INVALID = "400 invalid not-applied";
    private static HttpServer server;

    private static HttpApi api() {
        HttpApi api = TestNode.api("origins = [\"https://app.example\"]");
        // sample paths begins
        api.at(Add.class, "POST /v1/counters/{name}/additions") // Add(String name, long amount)
                .at(ValueOf.class, "GET /v1/counters/{name}")
                .at(Clear.class, "DELETE /v1/counters/{name}");
        // sample paths ends
        return api.at(Add.class, "PATCH /v1/counters/{name}")
                .at(Add.class, "DELETE /v1/counters/{name}/additions")
                .at(Clear.class, "PUT /v1/counters/{name}/zero")
                .at(Reached.class, "GET /v1/counters/{name}/goals/{goal}")
                .at(Echo.class, "GET /v1/counters")
                .at(Echo.class, "POST /v1/echoes/{flag}")
                .named(Echo.class, "echo")
                .authorizing((caller, request) -> !request.equals(new Clear("kept")));
    }

    @BeforeAll
    static void start() {
        Route route = api().route();
        server = api().bind(Directives.pathPrefix("inner", () -> route));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static Wire.Reply send(String method, String path, String body, String... headers) throws IOException {
        try (Wire wire = new Wire(server.port())) {
            return wire.send(method, path.startsWith("/") ? path : BASE + path, body, headers)
                    .receive();
        }
    }

    private static String call(String method, String path, String body, String... headers) throws IOException {
        return send(method, path, body, headers).summary();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "p/q",
                "p%2Fq",
                "5%",
                "p+q",
                "p q",
                "p.json",
                "...",
                "../p",
                "zoë/日本😀",
                "p?q#r;s",
                "{name}",
                "null",
                "events",
                "p\r\nq"
            })
    void aKeyIsDecodedExactlyOnce(String key) throws IOException {
        String segment = URLEncoder.encode(key, UTF_8).replace("+", "%20").replace("%2B", "+");
        long next = TestNode.valueOf(key) + 1;
        assertThat(call("POST", segment + "/additions", ONE)).isEqualTo("200 \"%d\"", next);
        assertThat(TestNode.valueOf(key)).isEqualTo(next);
        assertThat(call("GET", "/inner" + BASE + segment, "")).isEqualTo("200 \"%d\"", next);
        assertThat(call("DELETE", segment, "")).isEqualTo("204");
        assertThat(TestNode.valueOf(key)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        GET    | %FF              | ''                      | /name is not valid UTF-8
        GET    | %C0%AF           | ''                      | /name is not valid UTF-8
        GET    | p?name=q         | ''                      | /name is already in the path
        PATCH  | p                | {"name":"q","amount":1} | /name is already in the path
        PATCH  | p?name=q         | {"amount":1}            | unknown parameter name
        PATCH  | p                | ''                      | /amount is missing
        PATCH  | p                | []                      | must be an object
        DELETE | p                | {"name":"q"}            | has no body
        GET    | p/goals/1.5      | ''                      | /goal must be
        POST   | /v1/echoes/null  | ''                      | /flag cannot be null
        """)
    void invalidInputIsRefusedWithItsCause(String method, String path, String body, String cause) throws IOException {
        Wire.Reply reply = send(method, path, body);
        assertThat(reply.summary()).isEqualTo(INVALID);
        assertThat(reply.body()).contains(cause);
    }

    @Test
    void theOtherComponentsAreWhereTheMethodHasThem() throws IOException {
        assertThat(call("DELETE", "path-rest/additions?amount=2", "")).isEqualTo("200 \"2\"");
        assertThat(call("GET", "path-rest/goals/2", "")).isEqualTo("200 \"2\"");
        assertThat(call("PUT", "path-rest/zero", "")).isEqualTo("204");
        assertThat(call("PUT", "path-rest/zero", "{}")).isEqualTo("204");
        assertThat(call("POST", "/v1/echoes/true", "{\"name\":\"p\",\"numbers\":[1]}"))
                .startsWith("200 ")
                .isEqualTo(call("GET", "/echo?name=p&numbers=1&flag=true", ""));
    }

    @Test
    void aKeyCoversTheValuesOfThePathButNotItsSpelling() throws IOException {
        String key = "Idempotency-Key: paths";
        assertThat(call("POST", "path-a/additions", ONE, key)).isEqualTo("200 \"1\"");
        assertThat(call("PATCH", "path-%61", ONE, key)).isEqualTo("200 \"1\"");
        assertThat(call("POST", "path-b/additions", ONE, key)).isEqualTo("422 key-reused rejected");
    }

    @Test
    void otherPathsAndMethodsAreRefused() throws IOException {
        try (HttpServer alone = api().bind()) {
            for (String path :
                    List.of("", "p/", "p/q", "/additions", "p/goals/..", "p/goals/%2E%2E", ".", "../../add")) {
                assertThat(Wire.get(alone.port(), BASE + path).summary())
                        .as(path)
                        .isEqualTo("404 not-found not-applied");
            }
        }
        Wire.Reply wrong = send("POST", "p", ONE);
        assertThat(wrong.summary()).isEqualTo("405 wrong-method not-applied");
        assertThat(wrong.headers()).containsEntry("Allow", "DELETE, GET, HEAD, PATCH");
    }

    @Test
    void rulesAndOriginsApplyToEveryMethod() throws IOException {
        assertThat(call("DELETE", "k%65pt", "")).isEqualTo("403 forbidden not-applied");
        assertThat(call("DELETE", "p", "", "Origin: https://other.example")).isEqualTo("403 cross-origin not-applied");
        assertThat(send("OPTIONS", "p", "", "Origin: https://app.example", "Access-Control-Request-Method: DELETE")
                        .headers())
                .containsEntry("Access-Control-Allow-Methods", "DELETE, GET, HEAD, PATCH, POST");
    }

    @Test
    void aCallerFollowsAQueryAtItsPath() throws IOException {
        String tag = send("GET", "path-wait?wait=0", "").headers().get("ETag");
        try (Wire poll = new Wire(server.port());
                Wire stream = new Wire(server.port())) {
            poll.send("GET", BASE + "path-wait?wait=30", "", "If-None-Match: " + tag);
            stream.send("GET", BASE + "path-wait", "", "Accept: text/event-stream")
                    .receive();
            assertThat(stream.event()).contains("data: \"0\"");
            TestNode.add("path-wait", 1);
            assertThat(poll.receive().summary()).isEqualTo("200 \"1\"");
            assertThat(stream.event()).contains("data: \"1\"");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        /v2                          | Write a method and a path
        POST /v2/                    | Write a method and a path
        POST /v2/../x                | Write a method and a path
        POST /v2/{name}.json         | Write a method and a path
        POST /v2?name={name}         | Write a method and a path
        GET /v2                      | Use the method POST or
        POST /v2/{nmae}              | Choose from [name]
        POST /v2/{value}             | Choose from [name]
        POST /v2/{name}/{name}       | a different component
        POST /docs/x                 | describe the API
        POST /{name}                 | describe the API
        POST /v1/counters/all        | could also match
        POST /v1/{name}/x/additions  | could also match
        POST /{name}/events          | could also match
        PATCH /v1/counters/{name}    | Add is already there
        POST /throw                  | Throw is already there
        """)
    void anUnusableTemplateIsRefusedAtTheStart(String template, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> api().at(Counters.Store.class, template).openApi())
                .withMessageContaining(cause);
    }

    @Test
    void theDocumentHasEachComponentInOnePlace() throws IOException {
        JsonNode document = Wire.JSON.readTree(api().openApi());
        String counter = "/paths/~1v1~1counters~1{name}";
        String body = counter + "/patch/requestBody/content/application~1json/schema";
        assertThat(OpenApiTest.errors(document, body, ONE)).isEmpty();
        assertThat(OpenApiTest.errors(document, body, Wire.add("p", 1))).isNotEmpty();
        assertThat(document.at(counter + "~1zero/put").has("requestBody")).isFalse();
        assertThat(document.get("paths").has("/add")).isFalse();
        assertThat(document.findValuesAsText("operationId"))
                .doesNotHaveDuplicates()
                .contains("add", "add2", "valueOf");
        for (var path : document.get("paths").properties()) {
            for (JsonNode operation : path.getValue()) {
                assertThat(operation.get("parameters").findValuesAsText("name")).doesNotHaveDuplicates();
                assertThat(operation.get("parameters"))
                        .filteredOn(each -> each.get("in").asText().equals("path")
                                && each.get("required").asBoolean())
                        .extracting(each -> each.get("name").asText())
                        .isEqualTo(PathTemplate.of(path.getKey()).variables());
            }
        }
    }
}
